/** Parses the YAML front matter of a lab file. Unknown keys are errors, reported with their line. */

import { isMap, isScalar, isSeq, LineCounter, type Node, type Pair, parseDocument, type YAMLMap } from 'yaml'
import { appSettingName, appSettingsOf } from '../../application/app-description.ts'
import { type AppOverride, resolveOverrides } from '../../application/app-overrides.ts'
import { AppSpecError, isAppSetting, NEEDS_REAL_SERVERS } from '../../application/app-spec.ts'
import { DEFAULT_MODE } from '../../modes/default-mode.ts'
import { isModePath } from '../../modes/mode-path.ts'
import type { Mode } from '../../protocol/mode.ts'
import { WORKLOAD_CHECK } from '../../protocol/mode-checks.ts'
import { LATENCIES, type LatencyName } from '../../util/percentile.ts'
import { durationLimitError, parseDuration } from '../../util/units.ts'
import type { SettingChange } from '../command-ast.ts'
import type { ProtocolLookup } from '../parse-context.ts'
import { reject, tryParse } from '../parser/parse-errors.ts'
import {
  addsUp,
  allSettings,
  checkSetting,
  completeSettings,
  findSettingsConflict,
  joinWithOr,
  presetSettingNames,
  requireMode,
} from '../setting-parser.ts'
import { nearestWord } from '../spelling-suggestions.ts'
import { isZoneSetting } from '../zone-settings.ts'
import { normalizeFrontMatter } from './front-matter-normalizer.ts'
import { type Configuration, MATRIX_EXAMPLE, parseMatrix } from './matrix.ts'
import { type ConfigurationOverrides, type PlannedRun, planRuns } from './run-plan.ts'
import { zoneSettingText } from './zone-fields.ts'

export interface FrontMatter {
  readonly title: string | null
  readonly tags: readonly string[]
  readonly language: string
  readonly limitMs: number
  readonly checks: boolean
  /** The names under `checks`, and the line of that key. */
  readonly addedChecks: { readonly names: readonly string[]; readonly line: number }
  readonly excusesBug: boolean | undefined
  readonly strict: boolean
  readonly isSavedAttack: boolean
  readonly realTime: boolean
  readonly prerequisite: boolean
  readonly simulated: boolean
  readonly cure: string | null
  readonly latencies: readonly LatencyName[] | null
  /** The names of the modes under the key `mode`. The command line may choose others. */
  readonly modes: readonly string[]
  readonly runs: readonly (PlannedRun & {
    readonly given: readonly SettingChange[]
    readonly settings: Readonly<Record<string, string>>
  })[]
}

export interface FrontMatterContext {
  readonly modes: readonly Mode[]
  /** Looks up a user's protocol by path, or an on-demand mode by name. If omitted, the lab may name neither, so it can execute no user code. */
  readonly protocolAt?: ProtocolLookup
  /** The settings of an application, from the command line. They override the front matter in modes with real servers. */
  readonly appSettings?: readonly AppOverride[] | undefined
  /** Reads the file that the field `app-file` names, and returns its settings or the mistake. If omitted, the lab may name none. */
  readonly appFileAt?: (path: string) => readonly AppOverride[] | string
  /** Whether the lab is only listed. Its protocol file is then not loaded, and a lab for any application needs no description of it. */
  readonly isListing?: boolean | undefined
  /** Whether a mode is a stand-in, so that a matrix may have names which only the real protocol knows. */
  readonly isOutline?: boolean
  readonly overrides?: ConfigurationOverrides | undefined
  /** Selects runs by the name of their configuration or mode. The others are not validated. */
  readonly selects?: (name: string) => boolean
}

export type ProblemReporter = (line: number, message: string, nearest?: string) => void

export const DEFAULT_LIMIT_MS = 120_000
/** Each has a column for reads and one for writes, and the table must fit 80 columns. */
const MAX_TABLE_LATENCIES = 2
const KEYS = [
  'title',
  'mode',
  'limit',
  'tags',
  'language',
  'checks',
  'excuse-bug',
  'strict',
  'saved-attack',
  'real-time',
  'prerequisite',
  'simulated',
  'cure',
  'matrix',
  'latencies',
  'app-file',
]
/** The value of `app` in a lab that tests whichever application the command line describes. */
const REQUIRED_APP = 'required'
/** What such a lab needs to know. The values stand in for the user's while the lab is only listed. */
const EXAMPLE_APP: readonly AppOverride[] = [
  { name: 'app', value: 'npm start' },
  { name: 'app-write', value: 'POST /orders/{id}' },
  { name: 'app-read', value: 'GET /orders' },
]
export const DESCRIBE_THE_APP =
  'this lab tests your application. Add --app "npm start" --app-write "POST /orders/{id}" --app-read "GET /orders", or --app-file app.yaml'
export const CHECKS_USAGE = `the field "checks" takes "none", or checks to run beside the mode's own`

interface Entry {
  readonly key: string
  readonly line: number
  readonly node: Node | null
}

/** Parses front matter that starts on line `firstLine` of its file, and reports every problem. Null if no mode can be determined. */
export function readFrontMatter(text: string, firstLine: number, context: FrontMatterContext, report: ProblemReporter): FrontMatter | null {
  const { modes, protocolAt } = context
  const counter = new LineCounter()
  const document = parseDocument(normalizeFrontMatter(text), { lineCounter: counter, prettyErrors: false, logLevel: 'silent' })
  const lineAt = (offset: number): number => firstLine + Math.max(1, counter.linePos(offset).line) - 1
  for (const error of document.errors) report(lineAt(error.pos[0]), `front matter: ${explainYamlError(error)}`)
  if (document.errors.length > 0) return null
  if (!isMap(document.contents)) {
    report(firstLine, 'the front matter (the header between the --- lines) must have lines like "mode: raft"')
    return null
  }
  const entries = entriesOf(document.contents, lineAt)
  const chosen = chooseModes(entries, firstLine, modes, report, protocolAt)
  if (chosen.length === 0) return null
  reportUnknown(entries, chosen, modes, report)
  // The application's requests decide which commands and checks exist, so the blocks cannot be read if its description is wrong.
  const app = chosen.some(({ driver }) => driver !== undefined) ? entries.find(({ key }) => key === 'app') : undefined
  if (app !== undefined && appEntries(app, lineAt, report).length === 0) return null
  const ofFile = appFileSettings(entries, chosen, context, report)
  if (ofFile === null) return null
  const appSettings = [...ofFile, ...(context.appSettings ?? [])]
  const needed = app !== undefined && scalarText(app.node) === REQUIRED_APP ? EXAMPLE_APP : []
  const missing = needed.filter((example) => !appSettings.some(({ name }) => name === example.name))
  if (app !== undefined && missing.length > 0 && context.isListing !== true) {
    report(app.line, DESCRIBE_THE_APP)
    return null
  }
  // A user's protocol may have a setting with the name of a key, which keeps its meaning.
  const ownKeys = entries.filter(({ key }) => !chosen.some(({ settings }) => settings.some(({ name }) => name === key)))
  const matrix = ownKeys.find(({ key }) => key === 'matrix')
  const runsLine = matrix?.line ?? firstLine
  const planned = chooseRuns(chosen, matrix, context, (message, near) => report(runsLine, message, near))
  if (planned === null) return null
  for (const { mode } of planned) if (!chosen.includes(mode)) reportLostSettings(entries, chosen, mode, report)
  let hasWrongSettings = false
  const reportSetting: ProblemReporter = (...problem) => {
    hasWrongSettings = true
    report(...problem)
  }
  const runs = planned.map((run) => runOf(run, entries, lineAt, modes, runsLine, reportSetting, [...missing, ...appSettings]))
  const isSavedAttack = flagAt(ownKeys, 'saved-attack', report)
  const front: FrontMatter = {
    title: textAt(entries, 'title', report),
    tags: listAt(entries, 'tags'),
    language: textAt(entries, 'language', report) ?? 'en',
    limitMs: limitAt(entries, report),
    ...checksAt(entries, report),
    excusesBug: ownKeys.some(({ key }) => key === 'excuse-bug') ? flagAt(ownKeys, 'excuse-bug', report) : undefined,
    strict: flagAt(ownKeys, 'strict', report, true) && !runs.every(setsStrictOff) && !isSavedAttack,
    isSavedAttack,
    realTime: flagAt(ownKeys, 'real-time', report),
    prerequisite: flagAt(ownKeys, 'prerequisite', report),
    simulated: flagAt(ownKeys, 'simulated', report),
    cure: textAt(ownKeys, 'cure', report),
    latencies: latenciesAt(ownKeys, report),
    modes: chosen.map(({ name }) => name),
    runs,
  }
  return app !== undefined && hasWrongSettings ? null : front
}

/** In Maelstrom mode the field `strict` is a setting, which stands for the lab's field too. */
function setsStrictOff({ mode, given }: FrontMatter['runs'][number]): boolean {
  return mode.checks.includes(WORKLOAD_CHECK) && given.findLast(({ name }) => name === 'strict')?.value === 'off'
}

/** Returns null after a problem. */
function chooseRuns(
  labModes: readonly Mode[],
  matrix: Entry | undefined,
  { modes, protocolAt, overrides, isOutline, selects = () => true }: FrontMatterContext,
  report: (message: string, nearest?: string) => void,
): readonly PlannedRun[] | null {
  const findMode = (name: string): Mode => labModes.find((mode) => mode.name === name) ?? requireMode(modes, name, 1, protocolAt)
  const planned = tryParse(() => {
    const own = matrix === undefined ? undefined : readMatrix(matrix, labModes, findMode)
    return planRuns(labModes, { ...overrides, matrix: overrides?.matrix ?? own }, findMode)
  })
  if (planned.ok) return planned.value.filter(({ mode, configuration }) => selects(configuration?.name ?? mode.name))
  report(planned.error.message, planned.error.nearest)
  return isOutline === true ? labModes.map((mode) => ({ mode })) : null
}

/** A lab's own matrix must cover exactly the lab's modes, so that no mode's blocks drop out unnoticed. */
function readMatrix({ node }: Entry, labModes: readonly Mode[], findMode: (name: string) => Mode): readonly Configuration[] {
  const rows = isSeq(node) ? node.items.map((item) => scalarText(item as Node)) : [scalarText(node)]
  if (rows.includes(null)) reject(`the field "matrix" takes a text like ${MATRIX_EXAMPLE}, or a list of such texts`, 1)
  const parsed = parseMatrix(rows.join('\n'))
  if (!parsed.ok) reject(`matrix: ${parsed.error.message}`, 1)
  const named = parsed.value.flatMap(({ mode }) => (mode === null ? labModes : [findMode(mode)]))
  const odd = [...named, ...labModes].find((mode) => named.includes(mode) !== labModes.includes(mode))
  if (odd !== undefined) reject(`only one of the fields "mode" and "matrix" names ${odd.name}. Add it to the other, or remove it`, 1)
  return parsed.value
}

/** Reports the lab's settings that a mode from the command line lacks. */
function reportLostSettings(entries: readonly Entry[], labModes: readonly Mode[], mode: Mode, report: ProblemReporter): void {
  for (const { key, line } of entries) {
    const hasSetting = ({ settings }: Mode): boolean => settings.some(({ name }) => name === key)
    const owner = labModes.find(hasSetting)
    if (owner !== undefined && !hasSetting(mode))
      report(line, `${mode.name} has no setting ${key}. To keep it for ${owner.name} only, write ${owner.name}: {${key}: …}`)
  }
}

/** Rewords a YAML parser error for authors who do not know YAML. */
function explainYamlError({ code, message }: { readonly code: string; readonly message: string }): string {
  if (code === 'DUPLICATE_KEY') return 'duplicate key; keys must be unique'
  const example = 'expected a line like nodes: 5; quote text that contains any of : # [ {'
  return `invalid YAML: ${example} (${message.split('\n')[0] ?? 'no YAML'})`
}

function entriesOf(map: YAMLMap, lineAt: (offset: number) => number): Entry[] {
  return (map.items as Pair<Node, Node | null>[]).map(({ key, value }) => ({
    key: scalarText(key) ?? String(key),
    line: lineAt(key.range?.[0] ?? 0),
    node: value,
  }))
}

/** Returns the scalar's source text, so that YAML typing does not change a value such as `seed: 007`. */
function scalarText(node: Node | null): string | null {
  if (!isScalar(node) || node.value === null) return null
  return typeof node.value === 'string' ? node.value : (node.source ?? String(node.value))
}

function chooseModes(
  entries: readonly Entry[],
  firstLine: number,
  modes: readonly Mode[],
  report: ProblemReporter,
  protocolAt?: ProtocolLookup,
): Mode[] {
  const entry = entries.find(({ key }) => key === 'mode')
  if (entry === undefined) {
    report(firstLine, `front matter needs a mode, for example mode: ${modes[0]?.name ?? DEFAULT_MODE}`)
    return []
  }
  const names = isSeq(entry.node) ? entry.node.items.map((item) => scalarText(item as Node)) : [scalarText(entry.node)]
  const chosen: Mode[] = []
  for (const name of names) {
    const found = tryParse(() => requireMode(modes, name !== null && isModePath(name) ? name : (name ?? '').toLowerCase(), 1, protocolAt))
    if (!found.ok) report(entry.line, found.error.message, found.error.nearest)
    else if (chosen.includes(found.value)) report(entry.line, `mode ${found.value.name} is named twice`)
    else chosen.push(found.value)
  }
  return chosen
}

function reportUnknown(entries: readonly Entry[], chosen: readonly Mode[], modes: readonly Mode[], report: ProblemReporter): void {
  const settings = chosen.flatMap((mode) => allSettings(mode, modes).map(({ name }) => name))
  const known = [...new Set([...KEYS, ...settings, ...chosen.map(({ name }) => name)])]
  for (const { key, line } of entries) {
    if (known.includes(key)) continue
    if (isAppSetting(key)) {
      report(line, NEEDS_REAL_SERVERS)
      continue
    }
    const elsewhere = modes.some(({ name }) => name === key) ? `; this lab's mode is ${chosen.map(({ name }) => name).join(', ')}` : ''
    const near = elsewhere === '' ? nearestWord(key, known) : undefined
    const all = elsewhere === '' && near === undefined ? `; the keys are ${known.join(', ')}` : ''
    report(line, `unknown key ${key}${elsewhere}${all}`, near)
  }
}

function textAt(entries: readonly Entry[], name: string, report: ProblemReporter): string | null {
  const entry = entries.find(({ key }) => key === name)
  if (entry === undefined) return null
  const text = scalarText(entry.node)
  if (text === null) report(entry.line, `${name} takes a text`)
  return text
}

function listAt(entries: readonly Entry[], name: string): string[] {
  const node = entries.find(({ key }) => key === name)?.node ?? null
  const items = isSeq(node) ? node.items.map((item) => scalarText(item as Node) ?? '') : (scalarText(node) ?? '').split(',')
  return items.map((item) => item.trim()).filter((item) => item !== '')
}

function limitAt(entries: readonly Entry[], report: ProblemReporter): number {
  const entry = entries.find(({ key }) => key === 'limit')
  if (entry === undefined) return DEFAULT_LIMIT_MS
  const ms = parseDuration(scalarText(entry.node) ?? '')
  if (ms === null || ms === 0)
    report(
      entry.line,
      durationLimitError(scalarText(entry.node) ?? '') ??
        `the field "limit" takes a duration like 60s or 2m, not "${scalarText(entry.node) ?? ''}"`,
    )
  return ms ?? DEFAULT_LIMIT_MS
}

function checksAt(entries: readonly Entry[], report: ProblemReporter): Pick<FrontMatter, 'checks' | 'addedChecks'> {
  const entry = entries.find(({ key }) => key === 'checks')
  const names = listAt(entries, 'checks')
  if (entry !== undefined && names.length === 0) report(entry.line, CHECKS_USAGE)
  const isNone = names.join() === 'none'
  return { checks: !isNone, addedChecks: { names: isNone ? [] : names, line: entry?.line ?? 0 } }
}

function latenciesAt(entries: readonly Entry[], report: ProblemReporter): FrontMatter['latencies'] {
  const entry = entries.find(({ key }) => key === 'latencies')
  if (entry === undefined) return null
  const given = [...new Set(listAt(entries, 'latencies'))]
  const known = given.flatMap((text) => LATENCIES.find((name) => name === text) ?? [])
  if (known.length < given.length || known.length === 0 || known.length > MAX_TABLE_LATENCIES)
    report(entry.line, `the field "latencies" takes one or two of ${joinWithOr(LATENCIES)}, as in [p99.9, mean]`)
  return known
}

function flagAt(entries: readonly Entry[], name: string, report: ProblemReporter, byDefault = false): boolean {
  const entry = entries.find(({ key }) => key === name)
  if (entry === undefined) return byDefault
  const text = scalarText(entry.node)
  if (text !== 'true' && text !== 'false') report(entry.line, `the field "${name}" takes true or false, not "${text ?? ''}"`)
  return text === 'true'
}

/** Returns the settings of the file that the field `app-file` names, or null after a mistake. */
function appFileSettings(
  entries: readonly Entry[],
  modes: readonly Mode[],
  { appFileAt, appSettings = [] }: FrontMatterContext,
  report: ProblemReporter,
): readonly AppOverride[] | null {
  const entry = entries.find(({ key }) => key === 'app-file')
  const isReplaced = appSettings.some(({ name, isOption }) => name === 'app' && isOption !== true)
  if (entry === undefined || isReplaced) return []
  const path = scalarText(entry.node)
  const takesApp = modes.some(({ settings, driver }) => driver !== undefined && settings.some(({ name }) => name === 'app'))
  const usage = 'the field "app-file" takes the path of a YAML file, in a mode with real servers'
  const settings = path === null || !takesApp ? usage : (appFileAt?.(path) ?? 'the field "app-file" works only with "splitbrain run"')
  if (typeof settings !== 'string') return settings
  report(entry.line, settings)
  return null
}

/** Returns the settings for which the value of `app` stands, each with its line. */
function appEntries({ node, line }: Entry, lineAt: (offset: number) => number, report: ProblemReporter) {
  const lines = new Map(isMap(node) ? entriesOf(node, lineAt).map((entry) => [appSettingName(entry.key), entry.line]) : [])
  try {
    return Object.entries(appSettingsOf(plainValueOf(node))).map(([key, value]) => ({ key, value, line: lines.get(key) ?? line }))
  } catch (error) {
    if (!(error instanceof AppSpecError)) throw error
    // YAML reads a placeholder without quotes as a map with one empty key.
    const [, placeholder] = /:\{"(\w+)":null\}/.exec(JSON.stringify(Object(plainValueOf(node))[error.key ?? ''] ?? null)) ?? []
    const hint = placeholder === undefined ? '' : `. If {${placeholder}} is a placeholder, put it in quotes`
    report(lines.get(appSettingName(error.key ?? '')) ?? line, error.message + hint)
    return []
  }
}

/** Converts YAML to lists, objects and texts. An empty value or an alias becomes null. */
function plainValueOf(node: Node | null): unknown {
  if (isSeq(node)) return node.items.map((item) => plainValueOf(item as Node))
  if (isMap(node)) return Object.fromEntries(entriesOf(node, () => 0).map(({ key, node: value }) => [key, plainValueOf(value)]))
  return scalarText(node)
}

function runOf(
  run: PlannedRun,
  entries: readonly Entry[],
  lineAt: (offset: number) => number,
  modes: readonly Mode[],
  firstLine: number,
  report: ProblemReporter,
  appSettings: readonly AppOverride[],
): FrontMatter['runs'][number] {
  const { mode, configuration } = run
  const settings = allSettings(mode, modes).filter(({ name }) => name !== 'mode')
  let given: SettingChange[] = []
  const addSetting = (entry: Entry): void => {
    if (addsUp(settings, entry.key) && isSeq(entry.node)) for (const item of entry.node.items) addValue(entry, scalarText(item as Node))
    else if (isZoneSetting(entry.key)) addValue(entry, zoneSettingText(entry.key, plainValueOf(entry.node)))
    else if (entry.key !== 'app' || mode.driver === undefined) addValue(entry, scalarText(entry.node))
    else for (const { value, ...place } of appEntries(entry, lineAt, report)) addValue(place, value)
  }
  const addValue = (entry: Pick<Entry, 'key' | 'line'>, value: string | null): void => {
    const checked = value === null ? null : checkSetting(settings, entry.key, value)
    if (value === null || checked === null) report(entry.line, `the field "${entry.key}" takes one value`)
    else if (checked.ok) given.push({ name: entry.key, value: checked.value })
    else report(entry.line, checked.error.message, checked.error.nearest)
  }
  for (const entry of entries) if (settings.some(({ name }) => name === entry.key)) addSetting(entry)
  const modeSection = entries.find(({ key }) => key === mode.name)
  if (modeSection !== undefined && !isMap(modeSection.node))
    report(modeSection.line, `the field "${mode.name}" must list settings of that mode, as in {NAME: VALUE}`)
  if (modeSection !== undefined && isMap(modeSection.node)) for (const entry of entriesOf(modeSection.node, lineAt)) addSetting(entry)
  if (mode.driver !== undefined) {
    const described = Object.fromEntries(settings.map(({ name, defaultValue }) => [name, defaultValue]))
    for (const { name, value } of given) described[name] = value
    given.push(...resolveOverrides(described, appSettings).filter(({ name }) => name in described))
  }
  // A single setting outranks a preset, so the lab's own values must go for the configuration's preset to take effect.
  const ofPreset = presetSettingNames(mode, configuration?.settings ?? [])
  given = given.filter(({ name }) => !ofPreset.includes(name))
  const names = settings.map(({ name }) => name)
  for (const { name, value } of configuration?.settings ?? []) {
    const owner = modes.find((other) => other.settings.some((setting) => setting.name === name))
    const lacks = `${mode.name} has no setting ${name}`
    if (names.includes(name)) addValue({ key: name, line: firstLine }, value)
    else if (owner === undefined) report(firstLine, lacks, nearestWord(name, names))
    else report(firstLine, `${lacks}. To set it only for ${owner.name}, use the matrix "${mode.name}; ${owner.name} ${name}=${value}"`)
  }
  const complete = completeSettings(mode, given, modes)
  if (!complete.ok) report(firstLine, complete.error.message, complete.error.nearest)
  const why = complete.ok ? findSettingsConflict(mode, complete.value) : null
  if (why !== null) report(firstLine, configuration === undefined ? why : `${configuration.name}: ${why}`)
  return { ...run, given, settings: complete.ok ? complete.value : {} }
}
