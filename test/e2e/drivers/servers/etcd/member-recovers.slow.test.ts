/** Tests through the real command that each member of etcd must take writes again after a fault. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { describeWith } from '../../../../needs.ts'
import { skipIfStalled } from '../../../../stalls.ts'
import { freshFolder, runBuilt } from '../../../built-cli-runner.ts'

/** From its second start on, a member has no space for a write. Nothing shows that until a write is sent to this member. */
const WRAPPER = `#!/bin/sh
started="$0.$(echo "$@" | cksum | cut -d' ' -f1)"
if [ -e "$started" ] && [ "$1" != --version ]; then exec etcd "$@" --quota-backend-bytes=1; fi
touch "$started"
exec etcd "$@"
`

describeWith('etcd', 'etcd mode', () => {
  test('a member that refuses only writes did not recover', { timeout: 120_000 }, async (context) => {
    const dir = freshFolder()
    writeFileSync(join(dir, 'etcd'), WRAPPER, { mode: 0o755 })
    writeFileSync(join(dir, 'lab.md'), '---\nmode: etcd\nrecovery-time: 1s\n---\n~~~lab\n> put a 1 timeout=30s\n> restart follower\n~~~\n')
    const { code, out, err } = await runBuilt(['run', 'lab.md', '--bin', './etcd', '--json', '-'], '', dir)
    const [suite] = JSON.parse(out).suites
    skipIfStalled(suite, context)
    expect(code, err).toBe(1)
    const rows = expect.arrayContaining([[expect.any(String), 'refused', expect.any(String)]])
    expect(
      suite.checks.find(({ name }) => name === 'recovers'),
      err,
    ).toMatchObject({ verdict: 'invalid', rows })
  })
})
