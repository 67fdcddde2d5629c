/** Runs each row of the mode table, and each kind of a user's own mode, on real processes through the built command. */
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { MODE_NAMES } from '../../../src/modes/mode-table.ts'
import { describeWith, isServerName } from '../../needs.ts'
import { ROOT, runBuilt } from '../built-cli-runner.ts'

/** At its first rate the load sends nothing in time, so the answers show that the rate has changed. */
const LOAD = ['expect healthy within 30s', 'load start rate=0.01/s', 'load set rate=200/s', 'expect acked >= 10 within 30s', 'load stop']

/** Bitcoin's checks need a block, and three clients get ten answers only after they have waited for one. */
const loadOf = (mode: string) => (mode === 'bitcoin' ? LOAD.with(1, 'load start rate=0.01/s clients=3') : LOAD)

const REGISTER = join(ROOT, 'examples/register.ts')
/** In the other modes n2 crashes, since the crash of an asynchronous primary may rightly lose writes. */
const SINGLE_SERVER = ['nfs', REGISTER]

/** The flags without which a mode does not start. */
const FLAGS = {
  maelstrom: ['--workload', 'unique-ids', '--bin', join(ROOT, 'test/fixtures/maelstrom-nodes/unique-ids.mjs')],
}

async function servesAndRecovers(mode: string, flags = []) {
  const script = [...loadOf(mode), `kill ${SINGLE_SERVER.includes(mode) ? 'n1' : 'n2'}`, 'recover', 'check']
  const { code, out, err } = await runBuilt(['--mode', mode, '--seed', '1', ...flags], script.join('\n'))
  expect(code, out + err).toBe(0)
  expect(out).toMatch(/^ok killed n\d/m)
  expect(out).toMatch(/^ok restarted n\d/m)
  expect(out).toMatch(/^[\w -]+: valid$/m)
  expect(out).not.toMatch(/^[\w -]+: (invalid|unknown)$/m)
}

describe('serves a load, recovers from a crash and passes its checks:', () => {
  for (const name of MODE_NAMES) {
    const declare = () => test(name, () => servesAndRecovers(name, FLAGS[name]))
    if (isServerName(name)) describeWith(name, 'real', declare)
    else declare()
  }

  test('a protocol file', () => servesAndRecovers(REGISTER))

  test.runIf(process.platform === 'linux')('a service file', () => servesAndRecovers(join(ROOT, 'examples/service/service.yaml')))
})
