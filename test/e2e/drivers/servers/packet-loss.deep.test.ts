/** A program's connect timeout in a cut, through the built command. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

/** Succeeds only if `connect` times out. */
const PROGRAM = `import { connect } from 'node:net'
const [host, port] = process.env.SPLITBRAIN_WRITER.split(':')
connect({ host, port, timeout: 1000 }, () => process.exit(1)).on('timeout', () => process.exit(0))
`
const LAB = '---\nmode: etcd\nnodes: 1\n---\n```lab\n> put a 1\n> cut c0 | n1\n> exec node connect.mjs\n> heal\n```\n'

function runIn(dir: string) {
  writeFileSync(join(dir, 'connect.mjs'), PROGRAM)
  writeFileSync(join(dir, 'lab.md'), LAB)
  return runBuilt(['run', 'lab.md'], '', dir, { PATH: `${dir}:${process.env.PATH}` })
}

describeWith('etcd', 'a connect timeout in a cut', () => {
  it('fires', async () => {
    const { code, out } = await runIn(freshFolder())
    expect(code, out).toBe(0)
    expect(out).not.toContain('drops no packets')
  })

  it('does not fire where the socket option has no effect, and the failure says so', async () => {
    const dir = freshFolder()
    writeFileSync(join(dir, 'perl'), '#!/bin/sh\n', { mode: 0o755 })
    const { code, out } = await runIn(dir)
    expect(code, out).toBe(1)
    expect(out).toMatch(/why +note: a cut drops no packets on this system \(the socket option IP_MINTTL has no effect/)
  })
})
