import type { EndpointId } from '../../machine/contract.ts'
import type {
  Banner,
  BugSpec,
  ClusterCommandSpec,
  DataCommandSpec,
  DataOptionSpec,
  HelperKind,
  KeySubjectSpec,
  LeadWords,
  LiveCheckSpec,
  Mode,
  ModeCommandSpec,
  SettingSpec,
  Term,
} from '../../modes/mode.ts'

/** A fact a mode adds to `expect` and `let`: how it is written, not how it is read. */
export interface SubjectWords {
  readonly name: string
  readonly args: 'none' | 'node'
  readonly help: string
}

/** A command of a mode: how it is written, not how it is answered. */
export type ModeCommandWords = Omit<ModeCommandSpec, 'run'>

/** What a mode adds to the language, as data. Every `Mode` is one. */
export interface ModeWords {
  readonly name: string
  readonly settings: readonly SettingSpec[]
  readonly presets: Readonly<Record<string, Readonly<Record<string, string>>>>
  readonly usualNodes?: number
  readonly bugs: readonly BugSpec[]
  /** Data commands its clients understand. */
  readonly operations: readonly string[]
  readonly unsupported?: Readonly<Record<string, string>>
  readonly subjects: readonly SubjectWords[]
  /** Checks that end its labs. */
  readonly checks: readonly string[]
  /** Commands of its own. They may not have the name of a common command. */
  readonly commands?: readonly ModeCommandWords[]
  readonly dataCommands?: readonly DataCommandSpec[]
  readonly clusterCommands?: readonly ClusterCommandSpec[]
  readonly dataOptions?: readonly DataOptionSpec[]
  readonly loadMix?: Mode['loadMix'] | undefined
  readonly keySubjects?: readonly Omit<KeySubjectSpec, 'read'>[]
  readonly liveChecks?: readonly Omit<LiveCheckSpec, 'withinMs' | 'look'>[]
  /** There if its keys have homes, so that a key can name nodes. */
  readonly homes?: Mode['homes'] | undefined
  /** Processes such as `b0` stand beside its nodes under some settings. */
  readonly helperKinds?: readonly HelperKind[]
  readonly groups?: Mode['groups'] | undefined
  /** There if one node decides for the others. */
  readonly led?: LeadWords
  readonly refuse?: Mode['refuse'] | undefined
  readonly logsMembers?: Mode['logsMembers'] | undefined
  readonly banner?: Banner
  readonly glossary?: readonly Term[]
}

/** What a line is read against. */
export interface LanguageContext {
  readonly mode: ModeWords
  /** All modes there are, for `reset mode=`; the current one alone if left out. */
  readonly modes?: readonly ModeWords[]
  /** The nodes of the cluster, so that `kill n9` is refused early; any node is accepted if left out. */
  readonly nodes?: readonly EndpointId[]
  /** Names that `let` gave; any name is accepted if left out. */
  readonly variables?: readonly string[]
  /** The checkers of a history; only the mode's own names are known if left out. */
  readonly checkers?: readonly CheckWords[]
}

/** A check: its name, and what it says when it says valid. */
export interface CheckWords {
  readonly name: string
  readonly help: string
}

/** Checkers of the history, and checks that ask the cluster itself. */
export function checkNames(context: LanguageContext): string[] {
  return [...new Set([...liveCheckNames(context.mode), ...context.mode.checks, ...checksOf(context).map(({ name }) => name)])]
}

/** Those that say what they mean. */
export function checksOf({ mode, checkers = [] }: LanguageContext): readonly CheckWords[] {
  return [...(mode.liveChecks ?? []), ...checkers]
}

export function liveCheckNames(mode: ModeWords): string[] {
  return (mode.liveChecks ?? []).map(({ name }) => name)
}

/**
 * `ring belongs to dynamo`, if that is the mode that has it, why this one does not or what it has `instead`, and what to type to have it;
 * undefined if no mode has it.
 */
export function belongsElsewhere(
  context: LanguageContext,
  word: string,
  has: (mode: ModeWords) => boolean,
  instead?: string,
): string | undefined {
  const owners = ownersElsewhere(context, has)
  const [first] = owners
  if (first === undefined) return undefined
  const { unsupported = {} } = context.mode
  const why = Object.hasOwn(unsupported, word) ? unsupported[word] : instead
  return `${ownedBy(word, owners)}${why === undefined ? '' : `: ${why}`}; for a new cluster with it, type: reset mode=${first.name}`
}

/** `b0 belongs to dynamo`: such a process stands there only under some settings, so the mode alone does not bring it. */
export function helperElsewhere(context: LanguageContext, word: string, has: (mode: ModeWords) => boolean): string | undefined {
  const owners = ownersElsewhere(context, has)
  return owners.length === 0 ? undefined : ownedBy(word, owners)
}

function ownersElsewhere(context: LanguageContext, has: (mode: ModeWords) => boolean): readonly ModeWords[] {
  return modesOf(context).filter((mode) => mode !== context.mode && has(mode))
}

function ownedBy(word: string, owners: readonly ModeWords[]): string {
  return `${word} belongs to ${owners.map(({ name }) => name).join(', ')}`
}

export function modesOf(context: LanguageContext): readonly ModeWords[] {
  return context.modes ?? [context.mode]
}
