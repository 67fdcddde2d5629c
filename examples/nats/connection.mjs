// A minimal NATS connection for request and reply, over the text protocol. It never reconnects and never resends.
import { randomUUID } from 'node:crypto'
import { connect } from 'node:net'

export class Connection {
  #socket
  #inbox = `_INBOX.${randomUUID()}`
  #requests = 0
  #pending = null
  /** The unparsed input. It is held as Latin-1, which has one character for each byte, because NATS gives lengths in bytes. */
  #input = ''

  constructor(address) {
    const [host, port] = address.split(':')
    this.#socket = connect({ host, port: Number(port), noDelay: true }).setEncoding('latin1')
    this.#socket.on('data', (text) => this.#read(text))
    this.#socket.on('error', (error) => this.close(error))
    this.#socket.on('close', () => this.close(new Error('the server closed the connection')))
    const options = { user: 'lab', pass: process.env.SPLITBRAIN_PASSWORD, verbose: false, headers: true, no_responders: true }
    this.#socket.write(`CONNECT ${JSON.stringify(options)}\r\nSUB ${this.#inbox}.* 1\r\n`)
  }

  get isOpen() {
    return !this.#socket.destroyed
  }

  /** Publishes a message and resolves to the reply, parsed as JSON. One request at a time. */
  request(subject, body, timeoutMs, headers) {
    return this.requestText(subject, body, timeoutMs, headers).then(JSON.parse)
  }

  /** Like `request`, but resolves to the reply as it is. If that has headers, an empty line separates them from its body. */
  requestText(subject, body, timeoutMs, headers = {}) {
    const replyTo = `${this.#inbox}.${++this.#requests}`
    const timer = setTimeout(() => this.close(new Error('no answer in time')), timeoutMs)
    return new Promise((resolve, reject) => {
      this.#pending = { replyTo, resolve, reject }
      this.#socket.write(publication(subject, replyTo, body, headers))
    }).finally(() => clearTimeout(timer))
  }

  close(error = new Error('closed')) {
    this.#socket.destroy()
    this.#pending?.reject(error)
  }

  #read(text) {
    this.#input += text
    for (let end = this.#input.indexOf('\r\n'); end !== -1; end = this.#input.indexOf('\r\n')) {
      const words = this.#input.slice(0, end).split(' ')
      const [verb, subject] = words
      const length = verb === 'MSG' || verb === 'HMSG' ? Number(words.at(-1)) + 2 : 0
      if (this.#input.length < end + 2 + length) return
      const body = Buffer.from(this.#input.slice(end + 2, end + length), 'latin1').toString()
      this.#input = this.#input.slice(end + 2 + length)
      if (verb === 'PING') this.#socket.write('PONG\r\n')
      else if (verb === '-ERR') this.close(new Error(words.slice(1).join(' ')))
      else if (subject !== this.#pending?.replyTo) continue
      else if (body.startsWith('NATS/1.0 503')) this.#pending.reject(new Error('the stream has no leader'))
      else this.#pending?.resolve(body)
    }
  }
}

function publication(subject, replyTo, body, headers) {
  const fields = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`)
  if (fields.length === 0) return `PUB ${subject} ${replyTo} ${Buffer.byteLength(body)}\r\n${body}\r\n`
  const head = `NATS/1.0\r\n${fields.join('')}\r\n`
  return `HPUB ${subject} ${replyTo} ${Buffer.byteLength(head)} ${Buffer.byteLength(head + body)}\r\n${head}${body}\r\n`
}
