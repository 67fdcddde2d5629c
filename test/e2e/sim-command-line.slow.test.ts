/** Tests what the built `sim` makes of settings, of runs with few operations, and of ctrl-c. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { start } from '../start.ts'
import { COMMAND, freshFolder, runBuilt } from './built-cli-runner.ts'

const SIM = 'sim --mode ./register.js --jobs 1'
const REBOOT = "scenarios: { reboot: { run(script) { script.restart('n1'); script.wait(100) } } }"

function folderWithRegister(definition: string, beforeReply = ''): string {
  const folder = freshFolder()
  const source = `import { applyOp, protocol } from 'splitbrain/protocol'
    const p = protocol()
    const n1 = p.role({ disk: { values: {} } }, { request(me, op) { ${beforeReply}; me.reply(op, applyOp(me.disk.values, op)) } })
    export default p.define({ roles: { n1 }, ${definition} })`
  writeFileSync(join(folder, 'register.js'), source)
  return folder
}

const run = (line: string, folder: string) => runBuilt(line.split(' '), '', folder)

test.each([true, false])('a scenario without a request is valid, with recovers: %s', async (recovers) => {
  const ran = await run(`${SIM} --scenario reboot --seeds 1..3`, folderWithRegister(`recovers: ${recovers}, ${REBOOT}`))
  expect(ran).toMatchObject({ code: 0, out: expect.stringContaining('3 valid') })
})

test('thin seeds come with their reason', async () => {
  const folder = folderWithRegister(`recovers: false, ${REBOOT}`, "if (op.f === 'get') return")
  const ran = await run(`${SIM} --scenario reboot --seeds 1`, folder)
  expect(ran).toMatchObject({ code: 4, out: expect.stringMatching(/no read succeeded\nsee one: .* --seeds 1 --trace/) })
})

test('the printed commands repeat a run whose settings have the names of flags', { tags: 'deep' }, async () => {
  const bug = "if (me.settings.for === 2 && me.settings.ascii === 3) throw new Error('both are set')"
  const folder = folderWithRegister('settings: { for: 1, ascii: 1 }', bug)
  const { out } = await run(`${SIM} --seeds 1..2 --for 2 --ascii 3`, folder)
  for (const pattern of [/^again: .* (sim .*)/m, /^step by step: .* (debug .*)/m]) {
    const again = await run(pattern.exec(out)?.[1] ?? expect.fail(out), folder)
    expect(again).toMatchObject({ code: 1, err: '', out: expect.stringContaining('both are set') })
  }
})

test('a clash that cannot be resolved is named', async () => {
  const { err } = await run(`${SIM} --seeds 1 --minimise-time 2`, folderWithRegister('settings: { minimiseTime: 1 }'))
  expect(err).toContain('For the setting, write --set minimise-time=2')
})

test('ctrl-c says how many seeds were valid', async () => {
  const child = start(process.execPath, [COMMAND, ...`${SIM} --seeds 1..500`.split(' ')], { cwd: folderWithRegister('') })
  child.stdout.once('data', () => child.kill('SIGINT'))
  const [err, [code]] = await Promise.all([text(child.stderr), once(child, 'close')])
  expect(err).toMatch(/^stopped; ([1-9]\d+) of 500 seeds ran: \1 valid, 0 invalid\n$/)
  expect(code).toBe(130)
})
