/**
 * Holds the clients' sessions during a switchover, and carries them over the restart that turns a primary into a standby. No setting can
 * make a running primary refuse all writes, since a session may override each of them.
 */
import type { ConnectionObserver, ServerSide } from '../../../../network/tcp/relayed-connection.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import { Backend } from './backend.ts'
import { readSessionState, restoreSessionState, type SessionState } from './session-state.ts'
import { SessionTracker } from './session-tracker.ts'

interface ClientSession {
  readonly node: EndpointId
  readonly connection: ServerSide
  readonly tracker: SessionTracker
  isHeld: boolean
}

export class ClientSessions {
  readonly #password: string
  readonly #sessions = new Set<ClientSession>()
  #heldNode: EndpointId | null = null

  constructor(password: string) {
    this.#password = password
  }

  observe(node: EndpointId, connection: ServerSide): ConnectionObserver {
    const session = { node, connection, tracker: new SessionTracker(), isHeld: false }
    this.#sessions.add(session)
    return {
      onSent: (bytes) => session.tracker.onSent(bytes),
      onReceived: (bytes) => {
        session.tracker.onReceived(bytes)
        this.#holdIfIdle(session)
      },
      onClosed: () => void this.#sessions.delete(session),
    }
  }

  /** Until `release`, the server gets no further request of a session that is outside a transaction. This includes new sessions. */
  hold(node: EndpointId): void {
    this.#heldNode = node
    for (const session of this.#sessions) this.#holdIfIdle(session)
  }

  release(): void {
    this.#heldNode = null
    for (const session of this.#held()) {
      session.isHeld = false
      session.connection.release()
    }
  }

  /** Returns the process ids of the held server's backends that are still at work for a client. */
  busyPids(): readonly number[] {
    const busy = [...this.#sessions].filter(({ node, isHeld, tracker }) => node === this.#heldNode && !isHeld && tracker.isReadable)
    return busy.flatMap(({ tracker }) => tracker.pid ?? [])
  }

  /** Runs `restart`, and gives each held session a new backend with the state of its old one. A session for which that fails is reset. */
  async carryOver(restart: () => Promise<void>): Promise<void> {
    const states = new Map<ClientSession, SessionState>()
    // A cut drops the packets of the server's socket too, so the state of such a session cannot be read.
    const sessions = this.#held().filter(({ connection, tracker }) => !connection.isCut && tracker.isIdle)
    await forEachSession(sessions, async (session) => {
      states.set(session, await readSessionState(new Backend(session.connection.detach()), session.tracker))
    })
    try {
      await restart()
    } catch (error) {
      for (const { connection } of sessions) connection.close()
      throw error
    }
    await forEachSession([...states.keys()], (session) =>
      session.connection.redial((socket) => restoreSessionState(new Backend(socket), states.get(session) as SessionState, this.#password)),
    )
  }

  #held(): readonly ClientSession[] {
    return [...this.#sessions].filter(({ isHeld }) => isHeld)
  }

  #holdIfIdle(session: ClientSession): void {
    if (session.node !== this.#heldNode || session.isHeld || !session.tracker.isIdle) return
    session.isHeld = true
    session.connection.hold()
  }
}

async function forEachSession(sessions: readonly ClientSession[], work: (session: ClientSession) => Promise<void>): Promise<void> {
  await Promise.all(sessions.map((session) => work(session).catch(() => session.connection.close())))
}
