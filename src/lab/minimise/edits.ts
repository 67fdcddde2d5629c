/** The changes that the shrinking tries on a script. Each function lists alternatives, of which the first that still fails is taken. */
import { isFinalRead } from '../../history/final-reads.ts'
import { isClient } from '../../protocol/endpoint-ids.ts'
import { wordFor } from './request-commands.ts'
import { hasLoad, type Line, mapLines, type Script, without } from './script.ts'
import { endpointsIn, renamed, stopsProcesses } from './steps.ts'
import type { Violation } from './violation.ts'

export type Edits = (script: Script) => readonly Script[]

const editLine = (script: Script, line: Line, change: Partial<Line>): Script => mapLines(script, (one) => (one === line ? change : {}))

export function removableLines({ lines }: Script): Line[] {
  return lines.filter(({ kind, isPinned }) => kind !== 'undo' && kind !== 'load' && isPinned !== true)
}

/** Removes each run of `size` lines, as ddmin does: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002). */
export function removeChunks(size: number): Edits {
  return (script) => {
    const lines = removableLines(script).toReversed()
    return Array.from({ length: Math.ceil(lines.length / size) }, (_, at) => without(script, lines.slice(at * size, (at + 1) * size)))
  }
}

/** An undo may go if no fault follows it, since the end of a lab undoes every fault. */
export const removeLastUndos: Edits = (script) => {
  const after = script.lines.slice(script.lines.findLastIndex(({ kind }) => kind === 'fault') + 1)
  const undos = after.filter(({ kind, text }) => (kind === 'undo' && !/^(?:join|leave) /.test(text)) || text === 'load stop')
  return [...(undos.length > 1 ? [undos] : []), ...undos.map((undo) => [undo])].map((removed) => without(script, removed))
}

/** Removes the load of a session whose typed requests may suffice, or else all that follows the start of the first load. */
export const removeLoad: Edits = (script) => {
  const load = script.lines.filter(({ kind }) => kind === 'load')
  const choices = [script.lines.some(({ kind }) => kind === 'request') ? load : [], load.slice(1)]
  return choices.flatMap((removed) => (removed.length === 0 ? [] : without(script, removed)))
}

/** Removes all short pauses, and then each pause. */
export const removePauses: Edits = (script) => {
  const paused = script.lines.filter(({ pauseMs }, at) => pauseMs > 0 && at > 0)
  const short = paused.filter(({ pauseMs }) => pauseMs < 200)
  return [
    ...(short.length > 1 ? [mapLines(script, (line) => (short.includes(line) ? { pauseMs: 0 } : {}))] : []),
    ...(script.tailMs > 0 ? [{ ...script, tailMs: 0 }] : []),
    ...paused.map((line) => editLine(script, line, { pauseMs: 0 })),
  ]
}

const PLAIN: readonly Partial<Line>[] = [{ isBackground: false, timeoutMs: undefined }, { client: undefined }, { via: undefined }]

/** Removes an option of the requests: from all, or else from each. */
export const removeOptions: Edits = (script) =>
  PLAIN.flatMap((plain) => {
    const having = script.lines.filter((line) => Object.keys(plain).some((name) => line[name as keyof Line]))
    const ofEach = having.length > 1 && having.length < 4 ? having.map((line) => editLine(script, line, plain)) : []
    return having.length === 0 ? [] : [mapLines(script, () => plain), ...ofEach]
  })

/** Spares a process that a fault has stopped with others. */
export const spareProcesses: Edits = (script) =>
  script.lines.flatMap((line) => {
    const stopped = line.kind === 'fault' && stopsProcesses(line) ? endpointsIn(line.text) : []
    // Sparing one of all nodes would make a longer command of `kill all`.
    const choices = stopped.length < 2 ? [] : stopped.length > 3 ? [line.leader ?? ''] : stopped
    return choices
      .filter((id) => stopped.includes(id))
      .map((kept) => without(editLine(script, line, { text: renamed(line.text, (id) => (id === kept ? id : '')) }), []))
  })

function withLoadOption(script: Script, name: string, value: (given: string | undefined) => string | undefined): Script[] {
  const load = script.lines.find(({ text }) => text.startsWith('load start'))
  const option = new RegExp(` ${name}=(\\S+)`)
  const given = option.exec(load?.text ?? '')?.[1]
  const wanted = value(given)
  if (load === undefined || wanted === undefined || wanted === given) return []
  return [editLine(script, load, { text: `${load.text.replace(option, '')} ${name}=${wanted}` })]
}

/** Narrows the load to one key, and to the witness's kinds of operation. The contention makes the failure more likely too. */
export function focusLoad({ witness }: Violation): Edits {
  const kinds = ['get', ...witness.map(({ f }) => f)]
  const narrowed = (mix: string | undefined): string | undefined => {
    const parts = mix?.split(',').filter((part) => kinds.includes(part.replace(/:.*/, '')))
    return parts?.some((part) => !part.startsWith('get:')) ? parts.join(',') : undefined
  }
  return (script) => [...withLoadOption(script, 'mix', narrowed), ...withLoadOption(script, 'keys', (keys) => keys && '1')]
}

/** Halves the load's clients, if each side of a fault keeps one. */
export const halveClients: Edits = (script) => {
  const halved = (clients: string | undefined): string | undefined =>
    Number(clients) > 2 ? String(Math.ceil(Number(clients) / 2)) : undefined
  const namesClients = script.lines.some(({ kind, text }) => kind === 'fault' && endpointsIn(text).some(isClient))
  return namesClients ? [] : withLoadOption(script, 'clients', halved)
}

/** Multiplies each pause, and rounds it up to a number that a person would type. */
export function withLongerPauses(script: Script, factor: number): Script {
  const longer = (ms: number): number => {
    const unit = ms * factor > 1000 ? 500 : ms * factor > 100 ? 100 : 10
    return Math.ceil((ms * factor) / unit) * unit
  }
  return { ...mapLines(script, ({ pauseMs }) => ({ pauseMs: longer(pauseMs) })), tailMs: longer(script.tailMs) }
}

/** Gives one fault or undo time to take effect. */
export function addPause(ms: number): Edits {
  return (script) =>
    script.lines.flatMap((line, at) => {
      const before = script.lines[at - 1]
      return line.pauseMs === 0 && before !== undefined && before.kind !== line.kind ? [editLine(script, line, { pauseMs: ms })] : []
    })
}

function pinnedLine(kind: Line['kind'], text: string): Line {
  return { kind, text, id: -1, beginMs: 0, endMs: 0, leader: null, pauseMs: 0, isBackground: false, isPinned: true }
}

/** If only a read of the final checks shows the violation, that read becomes a command, so that the lab's reader sees it. */
export function withLastRead(script: Script, { check, witness }: Violation): Script[] {
  const read = witness.findLast((event) => isFinalRead(event) && event.f === 'get')
  if (read?.key == null || hasLoad(script)) return []
  const get = { ...pinnedLine('request', `get ${wordFor(read.key)}`), pauseMs: script.tailMs }
  const recover = { ...pinnedLine('action', 'recover'), pauseMs: script.tailMs }
  // Only for linearizability can a replay confirm that this read is the one. Otherwise it is made when the final checks make theirs.
  const endings = [...(check === 'linearizable' ? [[get]] : []), [recover, { ...get, pauseMs: 0 }]]
  const others = mapLines(script, () => ({ isPinned: false })).lines
  return endings.map((ending) => ({ ...script, lines: [...others, ...ending], tailMs: 0 }))
}

/** Returns the script with a write before its first fault, or null if it has one. Without it a corrected system may get no verdict. */
export function withFirstWrite(script: Script): Script | null {
  const write = script.lines.find(({ kind, text }) => kind === 'request' && /^(?:put|append|add|cas) /.test(text))
  const firstFault = script.lines.findIndex(({ kind }) => kind === 'fault')
  if (write === undefined || firstFault < 0 || script.lines.indexOf(write) < firstFault) return null
  const [word, key] = write.text.split(' ')
  const first = pinnedLine('request', { add: `add ${key} 1`, append: `append ${key} first;` }[word ?? ''] ?? `put ${key} first`)
  return { ...script, lines: [first, ...mapLines(script, (_, at) => (at === 0 ? { pauseMs: 0 } : {})).lines] }
}
