import { describe } from 'vitest'
import { itMatchesNode } from './same-as-node.ts'

const HELPERS = `const stream = require('stream'), zlib = require('zlib'), { promisify } = require('util')
  const { text, buffer, json } = require('stream/consumers')
  const all = async (source) => { const items = []; for await (const item of source) items.push(item); return items }
  const failure = async (work) => { try { await work(); return 'no error' } catch (error) { return error.code ?? error.name } }
`
const withHelpers = (programs: Record<string, string>) => Object.entries(programs).map(([name, body]) => [name, HELPERS + body] as const)

describe('web streams and bodies in an object role', () => {
  itMatchesNode(
    withHelpers({
      "Node's globals are present": `return ${JSON.stringify(Object.getOwnPropertyNames(globalThis))}
        .filter((name) => /^(?!Performance|Storage)[A-Z]|^(navigator|crypto|fetch)$/.test(name) && !/^VITEST/.test(name) && !(name in globalThis))`,
      'promises look native': `return String(Promise.prototype.then).includes('[native code]')`,
      'modules and globals have the same classes': `return [
        Object.entries(require('stream/web')).every(([name, value]) => value !== undefined && value === globalThis[name]),
        require('buffer').Blob === Blob, require('worker_threads').MessagePort === MessagePort, [ReadableStream, Response, Blob, File].map(({ name }) => name)]`,
      'streams are piped, split and cancelled': `const log = []
        const source = new ReadableStream({ async pull(c) { await sleep(1); c.enqueue(log.push('pull')) }, cancel: (why) => log.push(why) }, { highWaterMark: 0 })
        for await (const n of source) if (n === 2) break
        const [a, b] = ReadableStream.from([1, 2]).pipeThrough(new TransformStream({ transform: (n, c) => c.enqueue(n * 2) })).tee()
        await a.pipeTo(new WritableStream({ write: (n) => void log.push(n) }, new CountQueuingStrategy({ highWaterMark: 1 })))
        return [log, await all(b), await failure(() => all(new ReadableStream({ pull() { throw new RangeError() } })))]`,
      'a byte stream fills the buffer of its reader': `const reader = new Blob(['abc']).stream().getReader({ mode: 'byob' })
        return [...(await reader.read(new Uint8Array(2))).value]`,
      'text streams join split characters': `const bytes = await all(ReadableStream.from(['a\\ud83d', '\\ude00']).pipeThrough(new TextEncoderStream()))
        const single = bytes.flatMap((chunk) => [...chunk]).map((byte) => Uint8Array.of(byte))
        return [bytes.map((chunk) => chunk.length), await all(ReadableStream.from(single).pipeThrough(new TextDecoderStream()))]`,
      'compression streams': `const packed = await buffer(new Blob(['ab'.repeat(99999)]).stream().pipeThrough(new CompressionStream('gzip')))
        const unpack = (bytes) => text(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')))
        return [packed.toString('hex'), (await unpack(packed)).length, await failure(() => unpack('bad data')), await failure(() => new CompressionStream('x'))]`,
      "Node's streams become web streams and back": `const written = []
        const sink = new stream.Writable({ highWaterMark: 1, write: (chunk, _, done) => { written.push(String(chunk)); setTimeout(done, 1) } })
        await stream.Readable.toWeb(stream.Readable.from(['a', 'b'])).pipeTo(stream.Writable.toWeb(sink))
        const target = () => new WritableStream({ write: (chunk) => void written.push(String(chunk)) })
        await promisify(stream.pipeline)(stream.Readable.fromWeb(ReadableStream.from(['c'])), stream.Writable.fromWeb(target()))
        await require('stream/promises').pipeline(ReadableStream.from(['d']), new TransformStream(), target())
        const broken = () => stream.Readable.fromWeb(new ReadableStream({ pull() { throw new RangeError() } }))
        return [written, await json(stream.Duplex.fromWeb(new TransformStream()).end('[1]')), await failure(() => all(broken())),
          new stream.PassThrough() instanceof stream.Writable]`,
      'a body is read once': `const response = Response.json({ a: 1 }, { status: 201, headers: [['set-cookie', 'a'], ['set-cookie', 'b']] })
        const copy = response.clone()
        return [response.bodyUsed, await response.json(), response.bodyUsed, await failure(() => response.text()), (await copy.blob()).type,
          [...copy.headers], copy.status, await failure(() => new Response('{').json()), (await new Response('ab').arrayBuffer()).byteLength]`,
      'a request carries a form, a stream and a signal': `const form = new FormData(), controller = new AbortController()
        form.append('a', '1'); form.append('f', new File(['xy'], 'f.txt', { type: 'text/plain' }))
        const post = (body) => new Request('http://n1/', { method: 'POST', body, duplex: 'half', signal: controller.signal })
        const request = post(form), read = await new Request(request).formData(), file = read.get('f')
        controller.abort()
        return [read.get('a'), file.name, file.type, await file.text(), file instanceof Blob, request.signal.aborted,
          await post(new Blob(['s']).stream()).text(), await post(stream.Readable.from([Buffer.from('n')])).text(), [...await post(new URLSearchParams('a=1')).formData()]]`,
      'blobs are sliced and cloned': `const blob = new Blob(['é', Uint8Array.of(97), new Blob(['bc']), 1], { type: 'A/B' })
        return [blob.size, blob.type, await blob.slice(2, -1).text(), await structuredClone({ blobs: new Map([[1, [blob]]]) }).blobs.get(1)[0].text(), String(blob)]`,
    }),
  )
})

describe('channels in an object role', () => {
  itMatchesNode(
    withHelpers({
      'a port keeps copies of messages until it has a listener': `const { port1, port2 } = new MessageChannel(), log = [], sent = { n: 1 }
        port1.postMessage(sent); sent.n = 2; port1.postMessage(sent); port1.postMessage(3); port1.close()
        log.push(require('worker_threads').receiveMessageOnPort(port2))
        port2.onmessage = (event) => log.push(event.data)
        port2.once('message', (data) => log.push(['once', data]))
        await Promise.resolve(); log.push('microtask')
        await require('events').once(port2, 'close')
        return [log, await failure(() => new MessageChannel().port1.postMessage(() => {}))]`,
      'ports and buffers are transferred': `const outer = new MessageChannel(), inner = new MessageChannel(), bytes = new ArrayBuffer(4)
        outer.port2.onmessage = ({ data, ports }) => data.port.postMessage([data.bytes.byteLength, ports.length])
        outer.port1.postMessage({ port: inner.port2, bytes }, [inner.port2, bytes])
        return [bytes.byteLength, await new Promise((resolve) => inner.port1.on('message', resolve))]`,
      'a broadcast reaches the other channels of its name': `const log = [], name = String(Math.random())
        const channels = [name, name, name + 'x'].map((one) => new BroadcastChannel(one))
        await new Promise((resolve) => {
          channels.forEach((channel, at) => { channel.onmessage = ({ data }) => resolve(log.push([at, data])) })
          channels[0].postMessage('hi')
        })
        await sleep(1); channels.forEach((channel) => channel.close())
        return [log, await failure(() => channels[0].postMessage(1))]`,
    }),
  )
})

describe('zlib in an object role', () => {
  itMatchesNode(
    withHelpers({
      'callbacks get the result or the error': `const packed = await promisify(zlib.brotliCompress)('abc')
        return [packed.toString('hex'), String(await promisify(zlib.brotliDecompress)(packed)), await failure(() => promisify(zlib.gunzip)('bad data')),
          (await promisify(zlib.deflate)('aaaa', { level: 0 })).toString('hex'), await failure(() => zlib.gzip(1, () => {}))]`,
      'streams are chained, and report input that is cut short': `const chain = stream.Readable.from(['a', 'b']).pipe(zlib.createBrotliCompress()).pipe(new zlib.BrotliDecompress())
        return [await text(chain), await failure(() => text(zlib.createGunzip().end(zlib.gzipSync('abc').subarray(0, -3)))), zlib.Gzip() instanceof zlib.Gzip]`,
      'a flush delivers the data so far': `const log = []
        for (const [packer, unpacker] of [[zlib.createGzip(), zlib.createUnzip()], [zlib.createDeflate(), zlib.createInflate()], [zlib.createDeflateRaw(), zlib.createInflateRaw()]]) {
          const chunks = packer.pipe(unpacker)[Symbol.asyncIterator]()
          for (const word of ['one', 'two']) { packer.write(word); packer.flush(); log.push(String((await chunks.next()).value)) }
          packer.end('three'); log.push(await text(chunks))
        }
        return log`,
    }),
  )
})
