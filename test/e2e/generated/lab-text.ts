/** Writes a plan as a lab file, and notes the lines whose answers the properties compare. */
import { type LabPlan, nodeIds } from './arbitraries.ts'
import type { EarlyClaim } from './early-claims.ts'
import { isAskedByNode, profileOf } from './mode-profiles.ts'

export interface GeneratedLab {
  readonly name: string
  readonly plan: LabPlan
  readonly text: string
  /** Line numbers in `text`. */
  readonly lines: {
    readonly status: number
    readonly puts: readonly number[]
    readonly gets: readonly number[]
    /** For each of a few keys, its gets through every node. */
    readonly sameKeyGets: readonly (readonly number[])[]
    /** Gets without `via=`, if there is a load balancer. It sends them to each node in turn. */
    readonly balanced: readonly number[]
    /** The lines of `expect X` and `expect not X`. */
    readonly opposites: readonly (readonly [number, number])[]
    /** The early claim, and the same claim before the change and long after it. */
    readonly claims: { readonly before: number; readonly early: number; readonly late: number } | null
  }
}

/** Longer than the 2.5 s in which the probe shows a fault, and than the timeout of a request. */
const SETTLE = 'wait 4s'
/** Longer than two of the long timeouts, and than the delay of a scheduled fault with its effect. */
const LONG_PAUSE = 'wait 12s'
/** Under a fault, Dynamo may serve only some keys through a node. */
const KEYS_PER_NODE = { raft: 1, dynamo: 4 }
/** Without fallback nodes, Dynamo may take the writes of only one of its 64 key ranges. */
const WRITES_OF_MANY_KEYS = ['load start clients=16 keys=1000 rate=200/s mix=put:100', 'wait 3s', 'load stop', 'await all']
const SHARED_KEYS = ['s1', 's2']
const FIRST_VIA_CLIENT = 10
/** The clients that were served before the lasting faults. They may know a map or a leader that a new client cannot get. */
const OLD_CLIENTS = [3, 4, 5, 6]

export function writeLab(name: string, plan: LabPlan): GeneratedLab {
  const { mode, nodes, seed, settings, earlyClaim } = plan
  const { fixed, opening, read, write } = profileOf(mode)
  // With a matrix, the run ends with the comparison table.
  const frontMatter = Object.entries({
    mode,
    matrix: mode,
    nodes,
    seed,
    limit: '10m',
    ...(plan.isClaimOnly && { checks: 'none' }),
    ...fixed,
    ...settings,
    ...plan.longTimeouts,
  })
  const text = ['---', ...frontMatter.map(([key, value]) => `${key}: ${value}`), '---', `# ${name}`, '', '```lab']
  const script = scriptOf(text)
  const { mustSucceed } = script
  if (plan.isClaimOnly) mustSucceed('expect healthy within 30s')
  for (const command of isAskedByNode(mode) ? ['put a 1'] : [write(0), read(0)]) mustSucceed(command)
  for (const command of opening) mustSucceed(command)
  const settled = plan.isClaimOnly ? null : writeStepsAndFaults(script, plan)
  const claims = earlyClaim === null ? null : writeEarlyClaim(script, plan, earlyClaim)
  if (plan.isSaved && !plan.isClaimOnly) mustSucceed(`save saved/${name}.md`)
  return { name, plan, text: `${text.join('\n')}\n\`\`\`\n`, lines: { ...NO_LINES, ...settled, claims } }
}

/** A wildcard accepts no failed claim, refusal or verdict of a check. These are the ones that a correct cluster may give under faults. */
const ANY_ANSWER = [
  'ok * OR fail * OR unknown *',
  'fail expected OR unknown expected OR refused: *',
  'available: invalid OR nothing-lost: unknown',
].join(' OR ')

const NO_LINES = { status: 0, puts: [], gets: [], sameKeyGets: [], balanced: [], opposites: [] }

type Script = ReturnType<typeof scriptOf>

/** `mustSucceed` and `attempt` return the line of their command. */
function scriptOf(text: string[]) {
  const mustSucceed = (command: string): number => text.push(`> ${command}`)
  const attempt = (command: string): number => text.push(`> ${command.replace(/ +/g, ' ')}`, ANY_ANSWER) - 1
  const recover = (): void => {
    for (const command of ['recover', 'load stop', 'await all']) attempt(command)
    mustSucceed('expect healthy')
  }
  return { mustSucceed, attempt, recover }
}

function writeStepsAndFaults({ mustSucceed, attempt, recover }: Script, plan: LabPlan): Omit<GeneratedLab['lines'], 'claims'> {
  const { mode, nodes, settings } = plan
  const { read, write, relief } = profileOf(mode)
  const isCore = isAskedByNode(mode)
  for (const command of plan.steps.flatMap((step) => step.split('\n'))) attempt(command)
  recover()
  // The badge speaks of all members, so a node that may have joined must be one of those that are asked.
  const joins = plan.steps.some((step) => step.startsWith('join'))
  const members = nodeIds(joins ? nodes + 1 : nodes)
  if (joins) {
    attempt(`join ${members.at(-1)}`)
    mustSucceed('expect healthy within 30s')
  }

  if (!isCore) for (const number of OLD_CLIENTS) attempt(`${write(number)} as=c${number}`)
  let client = FIRST_VIA_CLIENT
  const ask = (request: string): number => attempt(`${request} as=c${client++} &`)
  // Each round has its own names, since a repeated request, such as `create` in NFS, may need no disk.
  const writesOfOldClients = (round: number): string[] => OLD_CLIENTS.map((number) => `${write(100 * round + number)} as=c${number} &`)
  // A full or failing disk halts its node only at a write, so the cluster has not settled before each node has had one.
  const writes = isCore ? members.map((id, index) => `put w${index} 1 via=${id} as=c${index + 3} timeout=500ms &`) : writesOfOldClients(1)
  // A primary serves until its lease ends, and only then does the probe's time begin.
  const settle = plan.longTimeouts == null && mode !== 'primary' ? SETTLE : LONG_PAUSE
  for (const command of [...plan.lastingFaults.flatMap((fault) => fault.split('\n')), ...writes, 'await all']) attempt(command)
  // The first writes began before the halts, so the health ignores their failures. Outside the core modes, only writes show an outage.
  if (!isCore && plan.lastingFaults.some((fault) => /^disk .* (full|fail)$/.test(fault)))
    for (const command of [...writesOfOldClients(3), 'await all']) attempt(command)
  attempt(settle)
  // A slow disk delays that halt by its sync.
  if (plan.lastingFaults.some((fault) => fault.endsWith('slow=4s'))) attempt(SETTLE)
  const opposites = plan.subjects.map((x) => [attempt(`expect ${x} within 50ms`), attempt(`expect not ${x} within 50ms`)] as const)
  const status = mustSucceed('status')
  const vias = isCore ? members.flatMap((id) => Array<string>(KEYS_PER_NODE[mode]).fill(` via=${id}`)) : OLD_CLIENTS.map(() => '')
  const first = isCore ? 0 : FIRST_VIA_CLIENT
  const gets = vias.map((via, index) => ask(`${read(first + index)}${via}`))
  const puts = vias.map((via, index) => ask(`${write(first + index)}${via}`))
  if (!isCore) gets.push(...OLD_CLIENTS.map((number) => attempt(`${read(number)} as=c${number} &`)))
  const sameKeyGets = (mode === 'dynamo' ? SHARED_KEYS : []).map((key) => members.map((id) => ask(`get ${key} via=${id}`)))
  const balanced = settings.coordination === 'server' ? members.map(() => ask('get v0')) : []
  attempt('await all')
  if (!isCore) {
    puts.push(...writesOfOldClients(2).map(attempt))
    attempt('await all')
  }
  const hasStrictWrites = settings.quorum === 'strict' || settings['hinted-handoff'] === 'off'
  if (hasStrictWrites) for (const command of WRITES_OF_MANY_KEYS) attempt(command)
  if (relief !== '') for (const command of ['load stop', relief]) attempt(command)
  recover()
  return { status, puts, gets, sameKeyGets, balanced, opposites }
}

/** The same claim after a long pause is the oracle. The simulated computer repeats a lab exactly, so one lab can hold both. */
function writeEarlyClaim({ mustSucceed, attempt, recover }: Script, plan: LabPlan, early: EarlyClaim): GeneratedLab['lines']['claims'] {
  const { earlierFault, change, subject, claim, isIdle } = early
  const { write, relief } = profileOf(plan.mode)
  const load = `load start clients=2 rate=10/s${isAskedByNode(plan.mode) ? ' mix=put:50,get:50' : ''}`
  if (isIdle !== true) mustSucceed(load)
  if (earlierFault !== undefined) attempt(earlierFault)
  attempt(write(0))
  for (const command of [earlierFault === undefined ? 'wait 1s' : LONG_PAUSE, 'mark']) mustSucceed(command)
  if (subject !== undefined) attempt(`let x = ${subject}`)
  const before = attempt(`expect ${claim}${claim.startsWith('recovered') || claim === 'available' ? '' : ' for 2s'}`)
  attempt(change)
  const atOnce = attempt(`expect ${claim}`)
  mustSucceed(LONG_PAUSE)
  // A value may come and go under the load, as the number of uncommitted entries does, so one moment would not show that the claim is false.
  const late = attempt(`expect ${claim}`)
  if (relief !== '') attempt(relief)
  if (plan.isClaimOnly) attempt('load stop')
  else recover()
  return { before, early: atOnce, late }
}
