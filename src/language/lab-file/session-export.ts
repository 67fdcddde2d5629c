/** Converts an interactive session to a lab file, for `save`. The output is parsed again, so a saved lab is always valid. */

import { parseLine } from '../parser/command-parser.ts'
import { describeProblem } from '../parser/parse-errors.ts'
import { DEFAULT_LIMIT_MS } from './front-matter.ts'
import { type LabContext, parseLab } from './lab-file-parser.ts'
import { describeLabProblem } from './lab-file-types.ts'
import { savedChecksOf } from './saved/saved-checks.ts'
import { isPartOfExperiment, scriptOf } from './saved/saved-script.ts'
import type { SessionToSave } from './saved/session-types.ts'

export type { SessionToSave, TranscriptEntry } from './saved/session-types.ts'

/** `caveat` tells the user what the saved lab does not repeat. */
export type SaveResult =
  { readonly ok: true; readonly text: string; readonly caveat?: string } | { readonly ok: false; readonly why: string }

/** Added to the lab's time limit, for slower hosts and for startup and checks. */
const TIME_LIMIT_MARGIN_MS = 60_000

export function saveLab(session: SessionToSave, context: LabContext): SaveResult {
  const mode = context.modes.find(({ name }) => name === session.mode) ?? context.protocolAt?.(session.mode)
  if (typeof mode !== 'object') return { ok: false, why: `there is no mode ${session.mode}` }
  const unparsable: string[] = []
  const steps = session.transcript.flatMap((entry) => {
    const parsed = parseLine(entry.text, { ...context, mode })
    if (!parsed.ok) unparsable.push(`${entry.text}: ${describeProblem(parsed.error)}`)
    return parsed.ok && isPartOfExperiment(parsed.command) ? [{ entry, command: parsed.command }] : []
  })
  // Refuse to save if a line no longer parses. Dropping it instead could remove the very check that the lab is meant to make.
  if (unparsable[0] !== undefined) return { ok: false, why: `an earlier command can no longer be parsed: ${unparsable[0]}` }
  if (steps.every(({ command }) => command.name === 'speed')) return { ok: false, why: 'there is nothing to save yet' }
  const measured = new Map(session.measured)
  const { lines, lengthMs, caveats } = scriptOf(steps, session.end, mode.topology?.leaderLabels, measured)
  const finalChecks = savedChecksOf(steps, session.end, mode.checks)
  const settings = finalChecks.areOn ? session.settings : [...session.settings, { name: 'checks', value: 'none' }]
  const block = `\`\`\`lab\n${lines.join('\n')}\n\`\`\`\n`
  const text = `${frontMatter({ ...session, settings }, lengthMs + TIME_LIMIT_MARGIN_MS)}\n# ${headingOf(session)}\n\n${block}`
  const parsed = parseLab(text, 'saved', context)
  const caveat = [...caveats, ...finalChecks.caveats].join(' ')
  if (parsed.ok) return { ok: true, text, ...(caveat !== '' && { caveat }) }
  const older = [...measured.keys()].find((name) => text.includes(`$${name}`))
  if (older !== undefined)
    return {
      ok: false,
      why: `$${older} was measured before the last reset, but only commands after that reset are saved, so the lab would use an undefined variable`,
    }
  const [problem] = parsed.problems
  return { ok: false, why: `the saved lab would not be valid: ${problem === undefined ? 'unknown' : describeLabProblem(problem)}` }
}

export function frontMatter(session: Pick<SessionToSave, 'title' | 'mode' | 'nodes' | 'seed' | 'settings'>, limitMs: number): string {
  const rows: [string, string][] = [
    ['title', session.title],
    ['mode', session.mode],
    ['nodes', String(session.nodes)],
    ['seed', session.seed],
    ...(limitMs > DEFAULT_LIMIT_MS ? [['limit', limitOf(limitMs)] as [string, string]] : []),
    ...session.settings
      .filter(({ name }) => !['mode', 'nodes', 'seed'].includes(name))
      .map(({ name, value }): [string, string] => [name, value]),
  ]
  return `---\n${rows.map(([name, value]) => `${name}: ${name === 'title' || !SAFE_YAML_SCALAR.test(value) ? JSON.stringify(value) : value}`).join('\n')}\n---`
}

const SAFE_YAML_SCALAR = /^[\w.,/%+-]+$/

/** Formats the lab's time limit: rounded up to whole minutes and capped at one day, the longest duration that parses. */
function limitOf(ms: number): string {
  return `${Math.min(24 * 60, Math.ceil(ms / 60_000))}m`
}

/** `run` prints the heading, but says nothing of an `expect` that holds. So the heading names the violations. */
function headingOf({ title, end }: SessionToSave): string {
  const name = title.replace(/[\r\n]+/g, ' ').trim() || 'A session'
  return end === undefined || end.violations.length === 0 ? name : `${name}, which violates ${end.violations.join(' and ')}`
}
