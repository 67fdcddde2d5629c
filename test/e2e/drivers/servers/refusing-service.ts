/** Runs a command on a copy of the small service that refuses keys, or crashes. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { parse, stringify } from 'yaml'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

/** `steps` are the commands of `lab.md`. `keys` replace those of the service file. */
export async function onRefusingService(line, steps = [], keys = {}) {
  const dir = freshFolder()
  cpSync(join(ROOT, 'test/fixtures/refusing'), dir, { recursive: true })
  cpSync(join(ROOT, 'examples/service/service-client.mjs'), join(dir, 'client.mjs'))
  const file = join(dir, 'service.yaml')
  writeFileSync(file, stringify({ ...parse(readFileSync(file, 'utf8')), ...keys }))
  writeFileSync(join(dir, 'lab.md'), `---\nmode: ./service.yaml\n---\n~~~lab\n> ${steps.join('\n> ')}\n~~~\n`)
  const { code, out, err } = await runBuilt([...line.split(' '), '--json', '-'], '', dir)
  expect(out, err).not.toBe('')
  return { code, err, dir, suite: JSON.parse(out).suites.at(-1) }
}
