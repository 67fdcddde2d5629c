/** Runs the labs in `fixtures/`, each of which brings the servers into a state that misleads a simple operator. */

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { runBuilt } from '../../built-cli-runner.ts'

for (const server of ['postgres', 'redis'] as const) {
  const folder = join(import.meta.dirname, 'fixtures', server)
  describeWith(server, `failovers of ${server} in unusual states`, () => {
    it.each(readdirSync(folder))('%s passes', { timeout: 120_000 }, async (name) => {
      const { code, out, err } = await runBuilt(['run', join(folder, name)])
      expect(code, out + err).toBe(0)
    })
  })
}
