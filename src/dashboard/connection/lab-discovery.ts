/** Finds the socket of the lab to watch: the newest running lab, a lab given by pid, or an explicit socket path. */
import { type LabSocket, liveSockets, parseSocketName } from '../../lab/attach/socket-registry.ts'
import { commandHint, commandHintForAnyFolder } from '../../util/io/command-hint.ts'

export type LabTarget =
  | { readonly kind: 'newest' }
  | { readonly kind: 'lab'; readonly pid: number; readonly number: number | null }
  | { readonly kind: 'socket'; readonly path: string }

export function parseLabTarget(text: string | undefined): LabTarget | null {
  if (text === undefined) return { kind: 'newest' }
  const match = /^(\d{1,10})(?:-(\d{1,6}))?$/.exec(text)
  if (match !== null) return { kind: 'lab', pid: Number(match[1]), number: match[2] === undefined ? null : Number(match[2]) }
  return text.includes('/') || text.endsWith('.sock') ? { kind: 'socket', path: text } : null
}

/** Returns the socket paths to try, in order of preference. */
export function candidateSockets(folder: string, target: LabTarget): readonly string[] {
  if (target.kind === 'socket') return [target.path]
  return liveSockets(folder)
    .filter((socket) => target.kind === 'newest' || matchesTarget(socket, target))
    .map(({ path }) => path)
}

function matchesTarget({ pid, number }: LabSocket, target: Extract<LabTarget, { kind: 'lab' }>): boolean {
  return pid === target.pid && (target.number === null || target.number === number)
}

/**
 * Returns the sockets to try after the requested lab has ended: those of newer labs, then the ended lab's own path if that was a custom
 * one.
 */
export function successorSockets(folder: string, ended: { readonly path: string; readonly sinceMs: number }): readonly string[] {
  const newer = liveSockets(folder).filter(({ madeMs }) => madeMs >= ended.sinceMs)
  const own = parseSocketName(ended.path) === null ? [ended.path] : []
  return [...newer.map(({ path }) => path), ...own]
}

export function noLabMessage(target: LabTarget): string {
  switch (target.kind) {
    case 'newest':
      return `no lab is running; start one with ${commandHintForAnyFolder('splitbrain')} in another terminal, or wait for it: ${commandHint('splitbrain top --wait')}`
    case 'lab':
      return `no lab with process id ${target.pid}${target.number === null ? '' : ` (its lab ${target.number})`} is running`
    case 'socket':
      return `no lab is listening at ${target.path}`
  }
}
