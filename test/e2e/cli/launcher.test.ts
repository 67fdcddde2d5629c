import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { run } from '../../start.ts'

const launcher = join(import.meta.dirname, '../../../bin/splitbrain.js')

/** Runs the launcher with one property of `process` overridden, to fake another Node version or platform. */
function launchAs(property: string, value: unknown) {
  const pretend = `Object.defineProperty(process, ${JSON.stringify(property)}, { value: ${JSON.stringify(value)} })`
  return run(process.execPath, ['--import', `data:text/javascript,${encodeURIComponent(pretend)}`, launcher])
}

describe('an unsupported environment gets a one-line error', () => {
  it.each(['20.19.5', '25.9.0'])('Node %s', (node) => {
    expect(launchAs('versions', { node })).toEqual({
      exitCode: 3,
      stdout: '',
      stderr: `splitbrain: needs Node 26 or newer; this is Node ${node}\n`,
    })
  })

  it('native Windows', () => {
    expect(launchAs('platform', 'win32')).toEqual({
      exitCode: 3,
      stdout: '',
      stderr: 'splitbrain: native Windows cannot stop and continue processes; use WSL\n',
    })
  })
})
