/** A copy of the small service that has an operator's actions. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { parse, stringify } from 'yaml'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

/** `keys` replace those of its service file. The files of `fixture` replace its server and service file. */
export function operatedService(keys = {}, fixture = 'operated') {
  const dir = freshFolder()
  for (const name of ['operated', fixture]) cpSync(join(ROOT, 'test/fixtures', name), dir, { recursive: true })
  cpSync(join(ROOT, 'examples/service/service-client.mjs'), join(dir, 'client.mjs'))
  const file = join(dir, 'service.yaml')
  writeFileSync(file, stringify({ ...parse(readFileSync(file, 'utf8')), ...keys }))
  const splitbrain = async (line, cwd = dir) => {
    const { code, out, err } = await runBuilt([...line.split(' '), '--json', '-', '--patience', '3'], '', cwd)
    expect(out, err).not.toBe('')
    const result = JSON.parse(out)
    return { code, err, result, suite: result.suites.at(-1) }
  }
  const run = (steps, ...flags) => {
    writeFileSync(join(dir, 'lab.md'), `---\nmode: ./service.yaml\nchecks: none\n---\n~~~lab\n> ${steps.join('\n> ')}\n~~~\n`)
    return splitbrain(['run lab.md', ...flags].join(' '))
  }
  return { dir, splitbrain, run }
}
