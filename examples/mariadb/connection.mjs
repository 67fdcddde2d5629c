// A minimal MariaDB connection, over the text protocol with a native password. It never reconnects and never resends.
import { createHash } from 'node:crypto'
import { on } from 'node:events'
import { connect } from 'node:net'

/** CLIENT_CONNECT_WITH_DB, CLIENT_PROTOCOL_41 and CLIENT_SECURE_CONNECTION. */
const CAPABILITIES = 0x8 | 0x200 | 0x8000
const MAX_PACKET_BYTES = 2 ** 24
const UTF8MB4 = 45
const COM_QUERY = 3
/** The first byte of a packet of each kind. */
const [OK, EOF, ERROR] = [0x00, 0xfe, 0xff]

export class Connection {
  #socket
  #chunks
  #input = Buffer.alloc(0)

  constructor(address) {
    const [host, port] = address.split(':')
    this.#socket = connect({ host, port: Number(port), noDelay: true })
    this.#chunks = on(this.#socket, 'data')
    this.#socket.on('error', () => {})
    this.#socket.on('end', () => this.close(new Error('the server closed the connection')))
  }

  get isOpen() {
    return !this.#socket.destroyed
  }

  async logIn(user, password, database) {
    const greeting = await this.#read()
    // The server's version and the connection's id precede the first part of the challenge.
    const at = greeting.indexOf(0, 1) + 5
    const challenge = Buffer.concat([greeting.subarray(at, at + 8), greeting.subarray(at + 27, at + 39)])
    const hash = sha1(password)
    const proof = sha1(challenge, sha1(hash)).map((byte, index) => byte ^ hash[index])
    const header = Buffer.alloc(32)
    header.writeUInt32LE(CAPABILITIES, 0)
    header.writeUInt32LE(MAX_PACKET_BYTES, 4)
    header.writeUInt8(UTF8MB4, 8)
    this.#write(1, [header, `${user}\0`, [proof.length], proof, `${database}\0`])
    await this.#read()
  }

  /** Resolves to the first field of the first row, or to null if there is none. Rejects with the server's error number in `errno`. */
  async query(sql) {
    this.#write(0, [[COM_QUERY], sql])
    if ((await this.#read())[0] === OK) return null
    // The definitions of the columns come before the rows.
    await this.#readUntilEof()
    const [row] = await this.#readUntilEof()
    return row === undefined ? null : firstField(row)
  }

  /** Makes a request that is under way reject with this error. */
  close(error) {
    this.#socket.destroy(error)
  }

  #write(sequence, parts) {
    const payload = Buffer.concat(parts.map((part) => Buffer.from(part)))
    const header = Buffer.from([0, 0, 0, sequence])
    header.writeUIntLE(payload.length, 0, 3)
    this.#socket.write(Buffer.concat([header, payload]))
  }

  async #read() {
    while (this.#input.length < 4 || this.#input.length < 4 + this.#input.readUIntLE(0, 3)) {
      const { value } = await this.#chunks.next()
      this.#input = Buffer.concat([this.#input, ...value])
    }
    const packet = this.#input.subarray(4, 4 + this.#input.readUIntLE(0, 3))
    this.#input = this.#input.subarray(4 + packet.length)
    if (packet[0] !== ERROR) return packet
    // An SQL state of five characters may precede the message.
    throw Object.assign(new Error(packet.toString('utf8', 3).replace(/^#.{5}/, '')), { errno: packet.readUInt16LE(1) })
  }

  async #readUntilEof() {
    const packets = []
    for (let packet = await this.#read(); packet[0] !== EOF; packet = await this.#read()) packets.push(packet)
    return packets
  }
}

/** A length below 251 is one byte. 252 announces two bytes, and 253 three. */
function firstField(row) {
  const lengthBytes = row[0] < 251 ? 0 : row[0] - 250
  const length = lengthBytes === 0 ? row[0] : row.readUIntLE(1, lengthBytes)
  return row.toString('utf8', 1 + lengthBytes, 1 + lengthBytes + length)
}

function sha1(...parts) {
  return parts.reduce((hash, part) => hash.update(part), createHash('sha1')).digest()
}
