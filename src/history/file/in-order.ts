import { BadHistory } from '../bad-history.ts'
import { processLabel } from '../process-label.ts'
import type { HistoryEvent } from '../types.ts'

/** An event whose place in the history is not settled yet. `value` and `was` have the types of the file (`values.ts`). */
export type Draft = { -readonly [Field in keyof HistoryEvent]: Field extends 'was' ? unknown : HistoryEvent[Field] }

export interface Drafts {
  readonly events: Draft[]
  /** The file's line of each. */
  readonly lines: number[]
}

/**
 * Line order is the clock, unless the times say otherwise: the logs of several clients, one after the other in a file, have the order of their times.
 * Then every entry must have one, and the entries of each process must stand in order. At a tie questions come first, so that operations which touch
 * count as concurrent; a client that asked in the moment of its last answer goes on as another process, from number `free` on.
 */
export function inOrder(
  given: Drafts & { readonly timeless: readonly number[] },
  free: number,
  file: string,
): Drafts & { readonly moved: boolean } {
  const { events, lines, timeless } = given
  if (timeless.length === events.length) return { events, lines, moved: false }
  const missing = new Set(timeless)
  let sorted = true
  let latest = Number.NEGATIVE_INFINITY
  for (const [at, event] of events.entries()) {
    if (missing.has(at)) {
      // For people who read the verdict: it happened about then.
      event.time = Math.max(latest, 0)
      continue
    }
    if (event.time < latest) sorted = false
    latest = event.time
  }
  if (sorted) return { events, lines, moved: false }
  const [first] = timeless
  if (first !== undefined) {
    const why =
      'has no time, and the lines with a time are not in its order: give each line a time, or put them in order and leave out the times'
    throw new BadHistory(lines[first] ?? 0, why, file)
  }
  separateTouching(given, free, file)
  const places = Uint32Array.from(events.keys())
  const rank = (at: number): number => (events[at]?.type === 'invoke' ? 0 : 1)
  places.sort((a, b) => (events[a]?.time ?? 0) - (events[b]?.time ?? 0) || rank(a) - rank(b) || a - b)
  const moved: Drafts = { events: [], lines: [] }
  for (const at of places) {
    const [event, line] = [events[at], lines[at]]
    if (event === undefined || line === undefined) continue
    moved.events.push(event)
    moved.lines.push(line)
  }
  return { ...moved, moved: true }
}

interface Client {
  /** What its current operation is numbered. */
  process: number
  time: number
  line: number
  answered: boolean
}

/** Goes through each process in the order of the file. */
function separateTouching({ events, lines }: Drafts, free: number, file: string): void {
  const clients = new Map<number, Client>()
  let next = free
  for (const [at, event] of events.entries()) {
    const line = lines[at] ?? 0
    const client = clients.get(event.process)
    if (client === undefined) {
      clients.set(event.process, { process: event.process, time: event.time, line, answered: event.type !== 'invoke' })
      continue
    }
    if (event.time < client.time) {
      const why =
        `the time of process ${event.process} goes back here, behind line ${client.line}: put its lines in the order in which they happened, ` +
        'or give clients that share a number one each'
      throw new BadHistory(line, why, file)
    }
    if (event.type === 'invoke' && client.answered && event.time === client.time) client.process = next++
    Object.assign(client, { time: event.time, line, answered: event.type !== 'invoke' })
    if (client.process === event.process) continue
    event.client ??= processLabel(event.process)
    event.process = client.process
  }
}

/** As logs of several clients do that were joined: each process has all its lines in one place, and two or more did several things. */
export function standInBlocks(events: readonly Draft[]): boolean {
  const lines = new Map<number, number>()
  let last = -1
  for (const { process } of events) {
    const before = lines.get(process) ?? 0
    if (before > 0 && process !== last) return false
    lines.set(process, before + 1)
    last = process
  }
  return [...lines.values()].filter((count) => count > 2).length > 1
}
