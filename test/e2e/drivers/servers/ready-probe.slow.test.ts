import { describe, expect, test } from 'vitest'
import { runBuilt } from '../../built-cli-runner.ts'
import { operatedService } from './operated-service.ts'

describe.runIf(process.platform === 'linux')('a node that does not become ready', () => {
  test.each([
    [{ run: ['sh', '-c', 'echo no quorum >&2; exit 7'] }, 'exit code 7: no quorum'],
    [{ http: 'http://{real}:{port.client}/leader', contains: 'never' }, 'status 200 without "never"'],
  ])('shows what the probe %j got', async (probe, description) => {
    const { dir } = operatedService({ nodes: 1, ready: { ...probe, within: '3s' } })
    const { code, err } = await runBuilt(['--mode', './service.yaml'], 'status\n', dir)
    expect([code, err]).toEqual([3, expect.stringContaining(description)])
  })
})
