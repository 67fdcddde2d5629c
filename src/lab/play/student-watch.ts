/** What the student did to the cluster, between two blocks or while one ran, and what it takes to have it as the lab left it. */
import type { EndpointId } from '../../machine/contract.ts'
import { formatDuration } from '../../machine/units.ts'
import { leadWordsOf } from '../../modes/lead-words.ts'
import type { HealthState } from '../../modes/mode.ts'
import { faultChange } from '../faults.ts'
import type { Lab } from '../lab.ts'
import type { ParsedCommand } from '../language/ast.ts'
import { parseLine } from '../language/parse.ts'
import { innermost, writesData } from '../language/which-command.ts'
import { pause } from '../scope.ts'
import type { Named } from '../session.ts'
import type { Answer, LabEvent } from '../types.ts'
import { type Changes, changesBetween, followed, type Standing } from './standing.ts'
import { standingOf } from './standing-of.ts'

/** Other words that change what stands, or what names mean: the rest only asks, or writes data, which nobody puts back. */
const MEDDLING: ReadonlySet<string> = new Set([
  'chaos',
  'load',
  'set',
  'reset',
  'join',
  'leave',
  'remove',
  'after',
  'every',
  'mode-command',
  'mode-cluster',
  'let',
])
/** What a lab says now and does later. */
const TIMED = /\b(?:after|every|chaos start)\b/
/** Commands kept of one todo, for a retry. */
const MOST_TYPED = 1000

interface View {
  readonly standing: Standing
  readonly leader: EndpointId | null
  readonly last: readonly EndpointId[]
  readonly variables: ReadonlyMap<string, Named>
}

/** A command that may change what stands, and has not ended. */
interface Open {
  readonly text: string
  readonly sinceNs: number
  readonly scripted: boolean
}

interface Typed {
  readonly text: string
  readonly sinceNs: number
  endNs: number
  /** Null: not answered yet. */
  ok: boolean | null
}

/** What a person says to the lab and not to the cluster. */
const ASIDE = /^(?:help|learn|play|quit|run|save)\b/
/** Shorter pauses are typing; in longer ones somebody was reading. Milliseconds. */
const PAUSE_MS = { least: 500, most: 3_000 }

export class StudentWatch {
  /** As it would be, had the student done nothing. */
  #wanted: View | null = null
  /** As it was when somebody last began or ended a command. */
  #seen: View | null = null
  #open: readonly Open[] = []
  #meddled = false
  /** What the faults that the lab left allow: what is observed follows a moment later. Null: not known, since the student's were among them. */
  #allowed: HealthState | null = null
  /** The lab left something to happen by itself on this cluster. */
  #timed = false
  /** Who led when the lab last gave the leader a name. */
  #namedLeader: EndpointId | null = null
  #todo: number | null = null
  /** What was typed in each todo, by its place. */
  readonly #typed = new Map<number, Typed[]>()
  readonly #starts = { chaos: 'chaos start', load: 'load start' }

  /** The lab goes on from what stands now, whoever made it so. */
  accept(lab: Lab): void {
    this.#todo = null
    this.#meddled = false
    this.#look(lab)
    this.#allowed = lab.run.health.predicted.state
  }

  /** As `accept`, but names mean what the lab made them mean. */
  keep(lab: Lab): void {
    this.restoreNames(lab)
    this.accept(lab)
  }

  /** The lab has done its part. What the student changed meanwhile is still to be put back. */
  rest(lab: Lab): void {
    if (this.changes(lab) === null) this.keep(lab)
    else this.#allowed = null
  }

  /** A todo begins: what is typed now belongs to it. */
  begin(at: number): void {
    this.#todo = at
    this.#typed.set(at, [])
  }

  /** Null for a todo that nobody has begun. */
  typedIn(at: number): readonly string[] | null {
    return this.#typed.get(at)?.map(({ text }) => text) ?? null
  }

  /** The same as lines of a lab block, with its pauses, and a star where the answer was no ok; null where nothing was typed. */
  linesIn(at: number): readonly string[] | null {
    const typed = (this.#typed.get(at) ?? []).filter(({ text }) => !ASIDE.test(text))
    const lines = typed.flatMap(({ text, sinceNs, ok }, i) => {
      const pauseMs = (sinceNs - (typed[i - 1]?.endNs ?? sinceNs)) / 1e6
      const waitMs = Math.min(PAUSE_MS.most, Math.round(pauseMs / 100) * 100)
      return [...(pauseMs > PAUSE_MS.least ? [`> wait ${formatDuration(waitMs)}`] : []), `> ${text}`, ...(ok === false ? ['*'] : [])]
    })
    return lines.length === 0 ? null : lines
  }

  /** A command in the person's name begins, before it has done anything, or has ended. */
  hear(lab: Lab, { type, time, text = '', command, sinceNs, scripted = false, answer }: LabEvent): void {
    if (type === 'answer') {
      const typed = [...this.#typed.values()].flat().find((one) => one.text === command && one.sinceNs === sinceNs)
      if (typed !== undefined) Object.assign(typed, { endNs: time, ok: (answer as Answer | undefined)?.status === 'ok' })
      const ended = this.#open.find((one) => one.text === command && one.sinceNs === sinceNs)
      if (ended === undefined) return
      this.#look(lab)
      this.#open = this.#open.filter((one) => one !== ended)
      return
    }
    if (scripted === true) this.#keepStarts(text)
    else this.#keepTyped(text, time)
    const inner = commandIn(lab, text)
    if (inner === null || !meddles(inner)) return
    this.#look(lab)
    if (scripted === true && inner.name === 'let' && text.endsWith(` ${leadWordsOf(lab.run.mode).lead}`))
      this.#namedLeader = this.#seen?.leader ?? null
    this.#timed ||= scripted === true && TIMED.test(text)
    this.#open = [...this.#open, { text, sinceNs: time, scripted: scripted === true }]
    if (scripted !== true) this.#meddled = true
  }

  /** Null: nothing that matters. */
  changes(lab: Lab): Changes | null {
    this.#look(lab)
    if (this.#wanted === null || this.#seen === null) return null
    const changes = changesBetween(this.#wanted.standing, this.#seen.standing)
    return changes !== null && this.#lostNamedLeader(this.#wanted, this.#seen) ? { ...changes, commands: null } : changes
  }

  /** No restart makes it lead again, and then the lesson's name for the leader would be a follower's. */
  #lostNamedLeader({ leader }: View, seen: View): boolean {
    return leader !== null && leader === this.#namedLeader && seen.leader !== leader
  }

  /** `last` and the lab's own names mean again what the lab made them mean. */
  restoreNames(lab: Lab): void {
    this.#look(lab)
    const { run, session } = lab
    if (this.#wanted === null || this.#wanted.standing.cluster !== run.folder.path) return
    run.last = this.#wanted.last
    for (const [name, value] of this.#wanted.variables) session.variables.set(name, value)
  }

  /** After something was put back: until the cluster is as well as it was, or the time is over. */
  async untilWell({ run, stopped }: Lab, withinMs: number): Promise<void> {
    const endNs = run.clock.nowNs() + withinMs * run.options.patience * 1e6
    const allowed = this.#allowed ?? run.health.predicted.state
    const well = (): boolean => (allowed === 'healthy' ? run.health.healthy : run.health.observed.state === allowed)
    while (!well() && run.clock.nowNs() < endNs && !stopped.aborted) await pause(50, stopped)
  }

  #keepStarts(text: string): void {
    for (const name of ['chaos', 'load'] as const) {
      const started = new RegExp(`\\b${name} start\\b.*`).exec(text)
      if (started !== null) this.#starts[name] = started[0]
    }
  }

  #keepTyped(text: string, sinceNs: number): void {
    const typed = this.#todo === null ? undefined : this.#typed.get(this.#todo)
    if (typed !== undefined && typed.length < MOST_TYPED) typed.push({ text, sinceNs, endNs: sinceNs, ok: null })
  }

  /**
   * What changed since the last look is the doing of whoever began the newest command that has not ended. Where none runs it happened by itself:
   * a node that died of what the student did is to be put back, a sleeper whose time was over is not, and nothing is where the lab itself had
   * something done later.
   */
  #look({ run, session }: Lab): void {
    const now: View = {
      standing: standingOf(run, this.#starts),
      leader: run.summary().leader,
      last: run.last,
      variables: new Map(session.variables),
    }
    const [before, wanted, newest] = [this.#seen, this.#wanted, this.#open.at(-1)]
    this.#seen = now
    if (!this.#meddled || before === null || wanted === null) this.#wanted = now
    else if (newest === undefined && !this.#timed)
      this.#wanted = { ...wanted, standing: followed(wanted.standing, before.standing, woken(before.standing, now.standing)) }
    else if (newest === undefined || newest.scripted) this.#wanted = viewFollowed(wanted, before, now)
    // What ran on the cluster before is of no account any more.
    if (before?.standing.cluster === now.standing.cluster) return
    this.#open = []
    this.#timed = false
    this.#namedLeader = null
  }
}

function viewFollowed(own: View, was: View, now: View): View {
  const named = [...now.variables].filter(([name, value]) => was.variables.get(name) !== value)
  return {
    standing: followed(own.standing, was.standing, now.standing),
    leader: own.leader,
    last: now.last === was.last ? own.last : now.last,
    variables: new Map([...own.variables, ...named]),
  }
}

/** As it was, but for those who woke since. */
function woken(was: Standing, now: Standing): Standing {
  const awake = new Set(now.nodes.filter(({ state }) => state === 'live').map(({ id }) => id))
  return { ...was, nodes: was.nodes.map((node) => (node.state === 'asleep' && awake.has(node.id) ? { ...node, state: 'live' } : node)) }
}

/** Null for what is no command here, such as one about a node that has left: who gave it hears why. */
function commandIn({ language: { mode, modes } }: Lab, text: string): ParsedCommand | null {
  const parsed = parseLine(text, modes === undefined ? { mode } : { mode, modes })
  return parsed.ok ? innermost(parsed.command) : null
}

function meddles(command: ParsedCommand): boolean {
  return faultChange(command) !== null || MEDDLING.has(command.name)
}

export function isWrite(lab: Lab, text: string): boolean {
  const command = commandIn(lab, text)
  return command !== null && writesData(command)
}
