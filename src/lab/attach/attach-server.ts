/** A read-only Unix socket server that streams a lab's displayed state to dashboards. It does no work while none is attached. */
import { chmodSync, mkdirSync } from 'node:fs'
import { createServer, type Server, type Socket } from 'node:net'
import { join } from 'node:path'
import type { Scene } from '../../events/scene/scene.ts'
import { packageVersion } from '../../package.ts'
import { commandHintForAnyFolder } from '../../util/io/command-hint.ts'
import { onProcessEnd } from '../../util/io/process-end.ts'
import { ATTACH_PROTOCOL_VERSION, type AttachBusy, type AttachBye, type AttachHello, SNAPSHOT_EVERY_MS } from './attach-protocol.ts'
import { snapshotLine } from './scene-snapshot.ts'
import { liveSockets, removeSocket, socketAddressOf, socketName } from './socket-registry.ts'

export interface AttachableLab {
  readonly scene: Scene
  readonly folder: string
  readonly setup: { readonly mode: string; readonly nodes: number; readonly seed: string }
  /** The current time in nanoseconds since the run began, as used in the view model (`Scene`). */
  nowNs(): number
}

const MAX_READERS = 8
/** A dashboard with more unread bytes than this gets no snapshots until it catches up. */
const MAX_UNREAD_BYTES = 64 * 1024
/** Dashboards send nothing, so a peer that sends more than this is disconnected. */
const MAX_RECEIVED_BYTES = 64 * 1024

/** The paths of the sockets that this process has opened. They are removed on exit and on fatal signals. */
const ownSockets = new Set<string>()
let labCount = 0

export class AttachServer {
  readonly path: string
  readonly command: string
  readonly #lab: AttachableLab
  readonly #server: Server
  readonly #readers = new Set<Socket>()
  readonly #startedAt = new Date().toISOString()
  readonly #everyMs: number
  #timer: NodeJS.Timeout | null = null
  #seq = 0

  /** Starts the server on a socket in `folder`. Rejects with a one-sentence reason if the socket cannot be created. */
  static async open(lab: AttachableLab, folder: string, everyMs: number = SNAPSHOT_EVERY_MS): Promise<AttachServer> {
    labCount += 1
    const path = join(folder, socketName(process.pid, labCount))
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    // Restrict the folder to its owner, because its permissions are the socket's only access control.
    chmodSync(folder, 0o700)
    liveSockets(folder)
    // Remove a stale socket of an earlier process with the same pid.
    removeSocket(path)
    const server = new AttachServer(lab, path, labCount, everyMs)
    await server.#listen()
    return server
  }

  private constructor(lab: AttachableLab, path: string, number: number, everyMs: number) {
    this.#lab = lab
    this.path = path
    this.#everyMs = everyMs
    this.command = commandHintForAnyFolder(`splitbrain top --lab ${process.pid}${number === 1 ? '' : `-${number}`}`)
    this.#server = createServer((socket) => this.#accept(socket))
    // An attached dashboard must not keep the lab's process alive.
    this.#server.unref()
  }

  /** Stops the server and sends `bye` to all dashboards. The socket file is removed before this returns. */
  close(): void {
    if (this.#timer !== null) clearInterval(this.#timer)
    this.#timer = null
    for (const reader of this.#readers) sendLastMessage(reader, { type: 'bye' })
    this.#server.close()
    removeSocket(this.path)
    ownSockets.delete(this.path)
  }

  #listen(): Promise<void> {
    // Register the cleanup before the socket exists, because a signal may arrive in between.
    ownSockets.add(this.path)
    onProcessEnd(removeOwnSockets)
    const address = socketAddressOf(this.path)
    this.#server.once('close', address.release)
    return new Promise((resolve, reject) => {
      this.#server.once('error', (error) => {
        address.release()
        reject(error)
      })
      this.#server.listen(address.path, () => {
        this.#server.removeAllListeners('error')
        // A server error ends only the dashboard feed; the lab keeps running.
        this.#server.on('error', () => this.close())
        resolve()
      })
    })
  }

  #accept(socket: Socket): void {
    socket.unref()
    socket.on('error', () => socket.destroy())
    if (this.#readers.size >= MAX_READERS) {
      sendLastMessage(socket, { type: 'busy' })
      return
    }
    let receivedBytes = 0
    socket.on('data', (chunk) => {
      receivedBytes += chunk.length
      if (receivedBytes > MAX_RECEIVED_BYTES) socket.destroy()
    })
    socket.on('close', () => this.#onDisconnect(socket))
    this.#readers.add(socket)
    socket.write(`${JSON.stringify(this.#hello())}\n`)
    socket.write(this.#snapshot())
    this.#timer ??= setInterval(() => this.#broadcastSnapshot(), this.#everyMs).unref()
  }

  #onDisconnect(socket: Socket): void {
    this.#readers.delete(socket)
    if (this.#readers.size > 0 || this.#timer === null) return
    clearInterval(this.#timer)
    this.#timer = null
  }

  #hello(): AttachHello {
    const { folder, setup } = this.#lab
    const { mode, nodes, seed } = setup
    const about = { version: packageVersion(), pid: process.pid, mode, nodes, seed, folder, startedAt: this.#startedAt }
    return { type: 'hello', protocol: ATTACH_PROTOCOL_VERSION, ...about }
  }

  #broadcastSnapshot(): void {
    const readyReaders = [...this.#readers].filter((reader) => reader.writableLength <= MAX_UNREAD_BYTES)
    if (readyReaders.length === 0) return
    const line = this.#snapshot()
    for (const reader of readyReaders) reader.write(line)
  }

  #snapshot(): string {
    this.#seq += 1
    return snapshotLine(this.#lab.scene, { seq: this.#seq, folder: this.#lab.folder, nowNs: this.#lab.nowNs() })
  }
}

function sendLastMessage(socket: Socket, line: AttachBye | AttachBusy): void {
  socket.end(`${JSON.stringify(line)}\n`)
}

function removeOwnSockets(): void {
  for (const path of ownSockets) removeSocket(path)
}
