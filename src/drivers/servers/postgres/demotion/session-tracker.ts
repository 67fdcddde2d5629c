/** Follows the messages of a client's session, to know when it is idle, and what the server cannot tell about its state. */
import { type Message, MessageReader, stringsOf, UNTYPED } from './wire.ts'

const PROTOCOL_MAJOR = 3
/** The codes of SSLRequest and GSSENCRequest. The server answers each with one byte, which is `N` for no. */
const ENCRYPTION_REQUESTS = [80_877_103, 80_877_104]
/** Finds a parameter with a dot in its name, such as `app.tenant`, which `pg_settings` does not list. */
const CUSTOM_PARAMETER = /\b(?:set\s+(?:session\s+)?"?|set_config\s*\(\s*')(\w+(?:\.\w+)+)/gi
const MAX_CUSTOM_PARAMETERS = 100

export class SessionTracker {
  /** The body of the client's startup message. */
  startup: Buffer | null = null
  /** The process id of the backend. */
  pid: number | null = null
  /** The body of the Parse message of the unnamed statement, which lasts until the next one or the next simple query. */
  unnamedStatement: Buffer | null = null
  readonly customParameters = new Set<string>()
  /** False for a connection that is encrypted, is for replication, or is no session at all. */
  isReadable = true
  readonly #fromClient = new MessageReader(
    (message) => this.#onClientMessage(message),
    (type) => type === UNTYPED || type === 'P' || type === 'Q',
  )
  readonly #fromServer = new MessageReader(
    (message) => this.#onServerMessage(message),
    (type) => type === 'K' || type === 'Z',
  )
  /** The ReadyForQuery messages that the server owes. The first one ends the login. */
  #owed = 1
  /** Whether the client has sent messages of the extended protocol since its last Sync. */
  #needsSync = false
  #isSimpleQuery = false
  #isInTransaction = false
  #awaitsEncryptionAnswer = false

  constructor() {
    this.#fromClient.isTyped = false
  }

  /** Whether the server has answered all that it got, and no transaction is open. */
  get isIdle(): boolean {
    const isBetweenMessages = this.#fromClient.isBetweenMessages && this.#fromServer.isBetweenMessages
    return this.isReadable && isBetweenMessages && this.#owed === 0 && !this.#needsSync && !this.#isInTransaction
  }

  /** The parameters of the startup message, such as `user`. */
  get parameters(): ReadonlyMap<string, string> {
    const strings = this.startup === null ? [] : stringsOf(this.startup.subarray(4))
    return new Map(strings.flatMap((name, at) => (at % 2 === 0 && name !== '' ? [[name, strings[at + 1] ?? '']] : [])))
  }

  onSent(bytes: Buffer): void {
    if (this.isReadable) this.#fromClient.push(bytes)
  }

  onReceived(bytes: Buffer): void {
    const answerSize = this.#awaitsEncryptionAnswer ? 1 : 0
    this.#awaitsEncryptionAnswer = false
    if (answerSize > 0 && bytes.toString('latin1', 0, 1) !== 'N') this.isReadable = false
    if (this.isReadable) this.#fromServer.push(bytes.subarray(answerSize))
  }

  #onClientMessage({ type, body }: Message): void {
    if (type === UNTYPED) this.#onStartup(body)
    if (type === 'Q' || type === 'P') this.#noteCustomParameters(body)
    if (type === 'Q' || type === 'E') this.#isSimpleQuery = type === 'Q'
    if (type === 'Q') this.unnamedStatement = null
    if (type === 'P' && body[0] === 0) this.unnamedStatement = body
    if (['P', 'B', 'D', 'E', 'C'].includes(type)) this.#needsSync = true
    if (['Q', 'S', 'F'].includes(type)) {
      this.#owed++
      this.#needsSync = false
    }
    // The server ignores a Sync during COPY FROM STDIN, so the client sends another one after CopyDone or CopyFail.
    if ((type === 'c' || type === 'f') && !this.#isSimpleQuery) {
      this.#owed = 0
      this.#needsSync = true
    }
  }

  #onStartup(body: Buffer): void {
    const code = body.length < 4 ? 0 : body.readUInt32BE()
    this.#awaitsEncryptionAnswer = ENCRYPTION_REQUESTS.includes(code)
    if (this.#awaitsEncryptionAnswer) return
    this.startup = body
    this.#fromClient.isTyped = true
    this.isReadable &&= code >>> 16 === PROTOCOL_MAJOR && /^(false|off|no|0)$/i.test(this.parameters.get('replication') ?? 'no')
  }

  #onServerMessage({ type, body }: Message): void {
    if (type === 'K') this.pid = body.readInt32BE()
    if (type !== 'Z') return
    this.#owed = Math.max(0, this.#owed - 1)
    this.#isInTransaction = body.toString('latin1') !== 'I'
  }

  #noteCustomParameters(body: Buffer): void {
    for (const [, name = ''] of body.toString('latin1').matchAll(CUSTOM_PARAMETER))
      if (this.customParameters.size < MAX_CUSTOM_PARAMETERS) this.customParameters.add(name)
  }
}
