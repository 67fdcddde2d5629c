/** Talks to a backend on a socket that the relay has lent. `pg` cannot do that: it must open and own its connection. */
import { createHash, createHmac, pbkdf2, randomBytes } from 'node:crypto'
import type { Socket } from 'node:net'
import { promisify } from 'node:util'
import { columnsOf, encode, type Message, MessageReader, stringsOf, UNTYPED, unsigned } from './wire.ts'

/** Bounds each answer on a machine that is overloaded. */
const TIMEOUT_MS = 10_000

export class Backend {
  /** The latest ParameterStatus message for each parameter. */
  readonly reported = new Map<string, Buffer>()
  readonly #socket: Socket

  constructor(socket: Socket) {
    this.#socket = socket
  }

  /** Sends a startup message with this body, and logs in with SCRAM-SHA-256 (RFC 5802 and RFC 7677). */
  async logIn(startup: Buffer, password: string): Promise<void> {
    const challenge = async (request: Buffer): Promise<string> => String((await this.#exchange(request, 'R')).at(-1)?.body.subarray(4))
    await challenge(encode(UNTYPED, startup))
    const first = `n=,r=${randomBytes(18).toString('base64')}`
    const initial = Buffer.from(`n,,${first}`)
    const serverFirst = await challenge(encode('p', 'SCRAM-SHA-256', unsigned(initial.length, 4), initial))
    const [, nonce, salt = '', rounds] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(serverFirst) ?? []
    const salted = await promisify(pbkdf2)(password, Buffer.from(salt, 'base64'), Number(rounds), 32, 'sha256')
    const key = createHmac('sha256', salted).update('Client Key').digest()
    const final = `c=biws,r=${nonce}`
    const signature = createHmac('sha256', createHash('sha256').update(key).digest()).update(`${first},${serverFirst},${final}`).digest()
    const proof = Buffer.from(key.map((byte, at) => byte ^ signature.readUInt8(at)))
    await this.#exchange(encode('p', Buffer.from(`${final},p=${proof.toString('base64')}`)), 'Z')
  }

  /** Returns the rows of a simple query. Rejects if the server reports an error. */
  async query(sql: string): Promise<readonly (readonly string[])[]> {
    const messages = await this.#exchange(encode('Q', sql), 'Z')
    if (messages.some(({ type }) => type === 'E')) throw new Error('the server has refused the query')
    return messages.filter(({ type }) => type === 'D').map(({ body }) => columnsOf(body))
  }

  /** Sends a request that ends with a simple query or a Sync, and ignores the errors in the answer. */
  async attempt(request: Buffer): Promise<void> {
    await this.#exchange(request, 'Z')
  }

  /** Returns the messages of the answer, up to the first one of the type `last`. Rejects if the connection ends before. */
  #exchange(request: Buffer, last: string): Promise<readonly Message[]> {
    const socket = this.#socket
    return new Promise((resolve, reject) => {
      const messages: Message[] = []
      const reader = new MessageReader((message) => {
        messages.push(message)
        if (message.type === 'S') this.reported.set(stringsOf(message.body)[0] ?? '', encode('S', message.body))
        if (message.type === last) finish(() => resolve(messages))
      })
      const onData = (bytes: Buffer): void => reader.push(bytes)
      const fail = (): void => finish(() => reject(new Error('the server has not answered')))
      const timer = setTimeout(fail, TIMEOUT_MS)
      const finish = (settle: () => void): void => {
        clearTimeout(timer)
        socket.off('data', onData).off('end', fail).off('close', fail).pause()
        settle()
      }
      if (socket.destroyed || socket.readableEnded) fail()
      else socket.on('data', onData).on('end', fail).on('close', fail).resume().write(request)
    })
  }
}
