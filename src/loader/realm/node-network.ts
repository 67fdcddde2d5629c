/** Node's network modules in a realm. Servers, sockets and agents can be made; what would reach the real network is refused. */
import { EventEmitter } from 'node:events'
import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { type Constructor, lazily, subclass } from './members.ts'
import type { RealmParts } from './realm-parts.ts'
import { NETWORK, refusal, refusalsOf } from './refusals.ts'

type Module = Readonly<Record<string, unknown>>

const refusing = (owner: string, methods: readonly string[]): object =>
  Object.fromEntries(methods.map((method) => [method, refusal(`${owner}.${method}`, NETWORK)]))

/** A class that refuses all methods of Node's but those that only release something. Node's constructor would open a handle. */
function standIn(name: string, Real: unknown, harmless: readonly string[]): Constructor {
  const { prototype } = Real as Constructor
  const methods = [prototype, Object.getPrototypeOf(prototype)]
    .flatMap((owner) => Object.getOwnPropertyNames(owner))
    .filter((key) => !(key in EventEmitter.prototype))
  function idle(this: unknown): unknown {
    return this
  }
  return subclass(class extends EventEmitter {}, { ...refusing(name, methods), ...Object.fromEntries(harmless.map((key) => [key, idle])) })
}

function servers(name: string, real: Module): object {
  const Server = subclass(real.Server as Constructor, refusing(`${name}.Server`, ['listen']))
  return { Server, createServer: (...args: never[]) => new Server(...args) }
}

function socketClass(Real: Constructor, { global }: RealmParts): Constructor {
  const timers = new WeakMap<Socket, NodeJS.Timeout>()
  const methods = {
    ...refusing('net.Socket', ['connect']),
    // Node's method would start a real timer.
    setTimeout(this: Socket, ms: number, callback?: () => void): Socket {
      global.clearTimeout(timers.get(this))
      if (ms === 0) return this
      const timeout = (): unknown => this.destroyed || this.emit('timeout')
      timers.set(this, global.setTimeout(timeout, ms))
      return callback === undefined ? this : this.once('timeout', callback)
    },
  }
  return subclass(Real, methods, (options?: { readonly fd?: number }) => {
    if (options?.fd !== undefined) refusal('net.Socket', NETWORK)()
  })
}

/** Node would take the `Date` header from the real clock. */
function responseClass(Real: typeof ServerResponse, { global }: RealmParts): Constructor {
  function writeHead(this: ServerResponse, ...args: unknown[]): unknown {
    if (this.sendDate && !this.headersSent && !this.hasHeader('date')) this.setHeader('Date', new global.Date().toUTCString())
    return Reflect.apply(Real.prototype.writeHead, this, args)
  }
  return subclass(Real, { writeHead })
}

function httpMembers(name: string, real: Module): object {
  const Agent = subclass(real.Agent as Constructor, refusing(`${name}.Agent`, ['createConnection']))
  const members = { ...refusalsOf(name, real, NETWORK, /^(?:get|request|ClientRequest|WebSocket)$/), ...servers(name, real), Agent }
  lazily(members, 'globalAgent', () => Reflect.construct(Agent, [{ keepAlive: true }]))
  return members
}

/** Returns the members that replace those of a network module, or undefined for any other module. */
export function networkMembers(name: string, real: Module, parts: RealmParts): object | undefined {
  const refused = (pattern?: RegExp): object => refusalsOf(name, real, NETWORK, pattern)
  switch (name) {
    case 'net': {
      const Socket = socketClass(real.Socket as Constructor, parts)
      return { ...refused(/^(?:_|connect|createConnection)/), ...servers(name, real), Socket, Stream: Socket }
    }
    case 'tls':
      return { ...refused(/^(?:connect|TLSSocket|createSecurePair|set)/), ...servers(name, real) }
    case 'http':
      return Object.assign(httpMembers(name, real), { ServerResponse: responseClass(real.ServerResponse as never, parts) })
    case 'https':
      return httpMembers(name, real)
    case 'http2': {
      const server =
        (create: unknown) =>
        (...args: unknown[]) =>
          Object.assign((create as CallableFunction)(...args), refusing('http2.Server', ['listen']))
      return {
        ...refused(/^(?:connect|perform)/),
        createServer: server(real.createServer),
        createSecureServer: server(real.createSecureServer),
      }
    }
    case 'dgram': {
      const Socket = standIn('dgram.Socket', real.Socket, ['close', 'ref', 'unref'])
      return { ...refused(), Socket, createSocket: () => new Socket() }
    }
    case 'dns':
    case 'dns/promises':
      return {
        ...refused(),
        ...(name === 'dns' && { promises: parts.require('', 'dns/promises') }),
        Resolver: standIn(`${name}.Resolver`, real.Resolver, ['cancel', 'setServers']),
        // These settings affect only lookups, which are refused.
        getServers: () => [],
        setServers: () => undefined,
        getDefaultResultOrder: () => 'verbatim',
        setDefaultResultOrder: () => undefined,
      }
    case 'inspector':
    case 'inspector/promises':
      return { ...refused(), Session: standIn('inspector.Session', real.Session, ['disconnect']), url: () => undefined }
    default:
      return undefined
  }
}
