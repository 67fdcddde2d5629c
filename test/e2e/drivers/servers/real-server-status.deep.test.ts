/** Tests the addresses and the password that `status` prints for real servers. */

import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Lab } from '../../../../src/lab/lab.ts'
import { optionsFromSettings } from '../../../../src/lab/run/options-from-settings.ts'
import { loadMode } from '../../../../src/modes/load-mode.ts'
import { describeWith } from '../../../needs.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

describeWith('redis', 'status with real servers', () => {
  test('an outside program can log in at the printed address, and a fault of c0 applies to it', async () => {
    const options = optionsFromSettings(await loadMode('redis'), [{ name: 'preset', value: 'fast' }])
    const lab = await Lab.open({ ...options, baseDir: freshFolder(), attach: false, patience: 1 })
    onTestFinished(() => lab.close())
    const text = String((await lab.do('status')).value)
    const [, host = '', port] = /^n1 +(\S+):(\d+) {2}\w+-cli -h \1 -p \2 /m.exec(text) ?? []
    const [, password] = /^password +(\w+)$/m.exec(text) ?? []
    const socket = connect(Number(port), host)
    socket.write(`AUTH ${password}\r\n`)
    expect(String(await once(socket, 'data'))).toBe('+OK\r\n')
    const reset = once(socket, 'error')
    await lab.do('disconnect c0 | n1')
    expect(await reset).toMatchObject([{ code: 'ECONNRESET' }])
  })

  test('no report contains the password', async () => {
    const folder = freshFolder()
    const lab = '---\nmode: redis\npreset: fast\nchecks: none\n---\n# Status\n```lab\n> status\n> expect healthy\n```\n'
    writeFileSync(join(folder, 'status.md'), lab)
    const { code, out } = await runBuilt(['run', join(folder, 'status.md'), '--folder', folder, '--report', folder])
    expect(code, out).toBe(0)
    const read = (name: string): string => readFileSync(join(folder, name), 'utf8')
    const password = read('.splitbrain/latest/password').trim()
    expect(read('junit.xml')).toContain('password  PASSWORD')
    for (const name of ['status-redis.html', 'result.json', 'junit.xml', '.splitbrain/latest/events.jsonl'])
      expect(read(name).includes(password), name).toBe(false)
  })
})
