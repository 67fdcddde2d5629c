/** A store with one line for each request and reply. A client matches replies to requests by their order, as with Redis. */
import { createInterface } from 'node:readline'

function onLines(socket, take) {
  createInterface({ input: socket })
    .on('line', (line) => take(JSON.parse(line)))
    .on('error', () => socket.destroy())
}

export class Server {
  #values = new Map()

  handle(socket) {
    onLines(socket, ([f, key, value]) => {
      if (f === 'put') this.#values.set(key, value)
      socket.write(`${JSON.stringify(this.#values.get(key) ?? null)}\n`)
    })
  }
}

export class Client {
  #createConnection
  #socket = null
  #waiting = []

  constructor({ createConnection }) {
    this.#createConnection = createConnection
  }

  run(...command) {
    this.#socket ??= this.#connect()
    this.#socket.write(`${JSON.stringify(command)}\n`)
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }))
  }

  #connect() {
    const socket = this.#createConnection()
    onLines(socket, (reply) => this.#waiting.shift().resolve(reply))
    return socket.on('error', (error) => {
      this.#socket = null
      for (const { reject } of this.#waiting.splice(0)) reject(error)
    })
  }
}
