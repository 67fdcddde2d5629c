/** Tests the built `assertProtocol` under fake timers, on a protocol that sends and stores bytes. */
import { readdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { execa } from 'execa'
import { expect, onTestFinished, test, vi } from 'vitest'
import { freshFolder, ROOT } from './built-cli-runner.ts'

const PROTOCOL = `
import { protocol } from 'splitbrain/protocol'
const p = protocol()
const node = p.role({ disk: { page: Uint8Array.of(0, 0) } }, {
  request(me, op) {
    me.send(me.peers, { type: 'write', bytes: Buffer.of(me.bug('overflow') ? 255 : me.settings.byte) })
    me.ok(op)
  },
  write(me, { bytes }) { me.disk.page[1] = bytes.readUInt8(0) },
})
export default p.define({
  roles: { n: node },
  operations: { touch: {} },
  workload: () => ({ f: 'touch' }),
  settings: { byte: 1 },
  bugs: { overflow: 'writes too much' },
  always: { small: (world) => world.all(node).every(({ disk }) => disk.page.at(1) < 255) },
})`

test('passes a correct protocol, and rejects with a trace and a working debug command', async () => {
  const folder = freshFolder()
  const file = join(folder, 'my protocol.ts')
  writeFileSync(file, PROTOCOL)
  const { assertProtocol } = (await import(join(ROOT, 'dist', 'api.js'))) as typeof import('../../src/api-types.ts')
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(folder)
  vi.useFakeTimers()
  onTestFinished(() => {
    cwd.mockRestore()
    vi.useRealTimers()
  })

  await assertProtocol(pathToFileURL(file), { seeds: 2, nodes: 2, settings: { byte: 2 }, jobs: 1 })
  const unread = join(folder, 'unread.ts')
  writeFileSync(unread, PROTOCOL.replace('{ touch: {} }', "['put']").replace("f: 'touch'", "f: 'put', key: 'k', value: 'v'"))
  await expect(assertProtocol(unread, { seeds: 1 })).rejects.toMatchObject({ code: 'unknown' })
  await expect(assertProtocol(file, { seeds: 0 })).rejects.toThrow(TypeError)
  const error = await assertProtocol(file, { seeds: 1, bug: 'overflow' }).catch((thrown) => thrown)
  expect(error).toMatchObject({ code: 'invalid', message: expect.stringContaining('(2 bytes 00ff)') })
  expect(error.message).not.toContain('also receives')
  const runs = join(folder, '.splitbrain', 'runs')
  expect(await assertProtocol(file, { for: '1ms', jobs: 1 })).toEqual({
    notChecked: ['touch'],
    notServed: [],
    notSent: [],
    timersNotOutlasted: [],
    leftOut: [expect.stringMatching(/^not checked/)],
  })
  expect(readdirSync(runs).map((name) => join(runs, name))).toEqual([dirname(error.schedule)])
  expect(readdirSync(dirname(error.schedule))).toEqual(['run.schedule'])

  // No folder can be made under a file, even by root.
  cwd.mockReturnValue(file)
  await expect(assertProtocol(file, { seeds: 1, bug: 'overflow' })).rejects.toMatchObject({ code: 'invalid' })

  vi.useRealTimers()
  const command = error.message.split('step by step: ').at(-1)
  const { stdout, exitCode } = await execa('sh', ['-c', command], { cwd: freshFolder(), reject: false, input: 'print nodes\n' })
  expect(stdout).toContain('(2 bytes 00ff)')
  // The debugger exits with 1 at a violation.
  expect(exitCode).toBe(1)
})
