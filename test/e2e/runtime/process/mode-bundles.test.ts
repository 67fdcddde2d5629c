import { execa } from 'execa'
import { expect, test } from 'vitest'
import { modes } from '../../../../src/modes/core-modes.ts'
import { bundlePath } from '../../../../src/util/io/bundle-paths.ts'

test.each([...modes.keys()])('%s has a node bundle that refuses to run another mode', async (name) => {
  const { exitCode, stderr } = await execa(process.execPath, [bundlePath(`node-${name}.cjs`), '{"mode":"paxos"}'], { reject: false })
  expect(stderr).toContain('do not run this program directly')
  expect(exitCode).toBe(2)
})
