import { describe, expect, it } from 'vitest'
import { compileProtocol } from '../../../src/loader/compile-with-imports.ts'
import { Printer } from '../../../src/loader/console-capture.ts'
import { RealmInstances } from '../../../src/loader/realm/realm-instances.ts'
import { collectRefusals, type Refusal } from '../../../src/user-protocol/protocol-errors.ts'
import { folderWith } from '../protocol-files.ts'
import { itMatchesNode, resultInRole } from './same-as-node.ts'

/** Runs an expression in a realm, and returns the names of the functions that were refused. */
function refusedIn(code: string): string[] {
  const folder = folderWith({
    'main.js': "import { run } from 'lib'\nexport const step = () => run()",
    'node_modules/lib/index.js': `exports.run = async () => { try { await ${code} } catch {} }`,
  })
  const { path, compiled } = compileProtocol('main.js', folder, [])
  const { host, exported } = new RealmInstances(path, JSON.parse(compiled), new Printer()).open(path, {
    random: () => 0.25,
    nowMs: () => 0,
    wallMs: () => 0,
  })
  const refusals: Refusal[] = []
  collectRefusals(refusals, () => host.loop.run((exported as { step(): void }).step))
  return refusals.map(({ message }) => message.slice(0, message.indexOf('() ')))
}

describe('real input and output in an object role', () => {
  itMatchesNode([
    [
      'servers, sockets and agents can be made',
      `const net = require('net'), http = require('http'), server = http.createServer(() => {})
      function Old() { net.Socket.call(this) }
      require('util').inherits(Old, net.Socket)
      class Agent extends require('https').Agent {}
      require('dgram').createSocket('udp4').on('error', () => {}).close(); require('http2').createServer(); new (require('dns').Resolver)()
      await new Promise((resolve) => { sleep(50); new net.Socket().setTimeout(1, resolve) })
      return [server instanceof net.Server, server.listening, server.address(), server.listenerCount('request'), new Old().destroyed,
        new Agent() instanceof http.Agent, http.globalAgent instanceof Agent, require('tls').getCiphers().length > 0]`,
    ],
    [
      'probes at load get an answer',
      `const fs = require('fs'), code = (work) => { try { work() } catch (error) { return error.code } }
      return [fs.existsSync('/absent'), fs.existsSync(__filename), code(() => fs.statSync('/absent')), code(() => fs.accessSync('/absent')),
        await fs.promises.stat('/absent').catch((error) => error.code), fs.statSync(__filename) instanceof fs.Stats, typeof fs.realpathSync.native,
        process.binding('constants').fs.O_RDONLY, 'fs' in process.binding('natives'), typeof process.binding('tty_wrap').TTY, typeof process.umask(),
        require('tty').isatty(-1), typeof require('cluster').on, require('inspector').url(), typeof process.stdin.on]`,
    ],
    [
      'lines are read from a stream',
      `const lines = [], input = require('stream').Readable.from(['a\\nb', 'c\\n'])
      for await (const line of require('readline').createInterface({ input })) lines.push(line)
      return lines`,
    ],
    [
      'diagnostics channels deliver',
      `const dc = require('diagnostics_channel'), log = [], before = dc.hasSubscribers('tracing:t:start')
      dc.subscribe('tracing:t:start', (message, name) => log.push([message.n, name]))
      dc.tracingChannel('t').traceSync(() => {}, { n: 1 })
      return [before, log]`,
    ],
  ])

  it('keeps the subscribers of a diagnostics channel within a node', async () => {
    const body = `const dc = require('diagnostics_channel'), had = dc.hasSubscribers('c'); dc.subscribe('c', () => {}); return had`
    expect([await resultInRole(body), await resultInRole(body)]).toEqual([false, false])
  })

  it('takes the Date header from the virtual clock', async () => {
    const body = `return new (require('http').ServerResponse)({ method: 'GET' }).writeHead(200).getHeader('date') === new Date().toUTCString()`
    expect(await resultInRole(body)).toBe(true)
  })

  // The calls that could connect have no address, so a missing refusal would reach nothing.
  it.each([
    ["require('http').createServer().listen(0, '127.0.0.1')", 'http.Server.listen'],
    ["require('http2').createServer().listen(0, '127.0.0.1')", 'http2.Server.listen'],
    ["new (class extends require('net').Socket { connect() { super.connect() } })().connect()", 'net.Socket.connect'],
    ["require('http').globalAgent.createConnection()", 'http.Agent.createConnection'],
    ["require('dgram').createSocket('udp4').send()", 'dgram.Socket.send'],
    ["new (require('dns').promises.Resolver)().resolve4()", 'dns/promises.Resolver.resolve4'],
    ["require('fs').existsSync(__dirname + '/../../main.js')", 'fs.existsSync'],
    ["process.binding('fs').open()", "process.binding('fs').open"],
    ["process.stdin.on('error', () => {}).read()", 'process.stdin.read'],
    ["require('crypto').generateKeyPair('ed25519', () => {})", 'crypto.generateKeyPair'],
    ["require('zlib').createBrotliCompress().on('error', () => {}).flush()", 'zlib.BrotliCompress.flush'],
  ])('refuses %s', (code, name) => {
    expect(refusedIn(code)).toEqual([name])
  })
})
