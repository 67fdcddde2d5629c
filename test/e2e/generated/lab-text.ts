/** Writes a plan as a lab file, and notes the lines whose answers the properties compare. */
import { type LabPlan, nodeIds } from './arbitraries.ts'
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
    /** The early claim, and the same claim after the fault has had its effect. */
    readonly claims: readonly [number, number] | null
  }
}

/** Longer than the 2.5 s in which the probe shows a fault, and than the timeout of a request. */
const SETTLE = 'wait 4s'
/** Under a fault, Dynamo may serve only some keys through a node. */
const KEYS_PER_NODE = { raft: 1, dynamo: 4 }
const SHARED_KEYS = ['s1', 's2']
const FIRST_VIA_CLIENT = 10
/** The clients that were served before the lasting faults. They may know a map or a leader that a new client cannot get. */
const OLD_CLIENTS = [3, 4, 5, 6]

export function writeLab(name: string, plan: LabPlan): GeneratedLab {
  const { mode, nodes, seed, settings, earlyClaim } = plan
  const { fixed, opening, read, write, relief } = profileOf(mode)
  const isCore = isAskedByNode(mode)
  // With a matrix, the run ends with the comparison table.
  const frontMatter = Object.entries({ mode, matrix: mode, nodes, seed, limit: '10m', ...fixed, ...settings })
  const text = ['---', ...frontMatter.map(([key, value]) => `${key}: ${value}`), '---', `# ${name}`, '', '```lab']
  const mustSucceed = (command: string): number => text.push(`> ${command}`)
  const attempt = (command: string): number => text.push(`> ${command.replace(/ +/g, ' ')}`, '*') - 1
  const recover = (): void => {
    for (const command of ['recover', 'load stop', 'await all']) attempt(command)
    mustSucceed('expect healthy')
  }

  for (const command of isCore ? ['put a 1'] : [write(0), read(0)]) mustSucceed(command)
  for (const command of opening) mustSucceed(command)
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
  // A full or failing disk halts its node only at a write, so the cluster has not settled before each node has had one.
  const writes = isCore
    ? members.map((id, index) => `put w${index} 1 via=${id} as=c${index + 3} timeout=500ms &`)
    : OLD_CLIENTS.map((number) => `${write(number)} as=c${number} &`)
  for (const command of [...plan.lastingFaults.flatMap((fault) => fault.split('\n')), ...writes, 'await all', SETTLE]) attempt(command)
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
  if (relief !== '') for (const command of ['load stop', relief]) attempt(command)
  recover()

  let claims: readonly [number, number] | null = null
  if (earlyClaim !== null) {
    const names = mode === 'raft' ? ['let leader = leader', 'let term = term'] : []
    for (const command of [`load start clients=2 rate=10/s${isCore ? ' mix=put:50,get:50' : ''}`, 'wait 1s', 'mark', 'wait 1s', ...names])
      mustSucceed(command)
    attempt(earlyClaim.fault)
    const early = attempt(`expect ${earlyClaim.claim}`)
    mustSucceed(SETTLE)
    claims = [early, attempt(`expect ${earlyClaim.claim} within 50ms`)]
    recover()
  }
  if (plan.isSaved) mustSucceed(`save saved/${name}.md`)
  return { name, plan, text: `${text.join('\n')}\n\`\`\`\n`, lines: { status, puts, gets, sameKeyGets, balanced, opposites, claims } }
}
