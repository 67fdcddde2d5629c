/** Loads each project with Node or tsx, and in both kinds of role. The results must be equal. */

import { mkdirSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { sampled } from '../../depth.ts'
import { folderWith } from '../../loader/protocol-files.ts'
import { ROOT } from '../built-cli-runner.ts'
import { PROJECTS } from './module-projects.ts'

const TSX = join(ROOT, 'node_modules/tsx/dist/loader.mjs')
const ROLES = {
  plain: 'p.role({}, { start() { print() }, request() {} })',
  object: 'p.objectRole({}, { create() { print(); return {} }, request() {} })',
}

async function printedBy(file: string, folder: string) {
  const mode = await loadMode(file, folder)
  const machine = mode.createNode({ id: 'n1', members: ['n1'], settings: {}, bug: 'none', random: seededRandom('1') })
  const inputs = [{ kind: 'start', incarnation: 1, lostDisk: false, log: [], bulk: [] }]
  const [printed] = machine.step({ nowUs: 0, wallMs: 0, inputs }).events
  return JSON.parse(printed.text.replace(/^\S+ /, ''))
}

test.each(sampled(4, PROJECTS).map((project) => [project.name, project]))('%s', async (_, { files, links = {}, plain = true }) => {
  const app = Object.keys(files).find((name) => name.startsWith('app.'))
  const head = `import { result } from './${app}'\nconst print = () => console.log(JSON.stringify(result))\n`
  const protocolOf = (role) =>
    `${head}import { protocol } from 'splitbrain/protocol'\nconst p = protocol()\nexport default p.define({ roles: { n1: ${role} } })`
  const needsTsx = Object.keys(files).some((name) => /\.c?tsx?$/.test(name))
  const main = needsTsx ? 'main.ts' : 'main.mjs'
  const folder = folderWith({
    ...files,
    [main]: `${head}print()`,
    'plain.ts': protocolOf(ROLES.plain),
    'object.ts': protocolOf(ROLES.object),
  })
  for (const [link, target] of Object.entries(links)) {
    mkdirSync(dirname(join(folder, link)), { recursive: true })
    symlinkSync(join(folder, target), join(folder, link))
  }
  const { stdout } = await execa(process.execPath, [...(needsTsx ? ['--import', TSX] : []), main], { cwd: folder })
  expect(await printedBy('object.ts', folder)).toEqual(JSON.parse(stdout))
  if (plain) expect(await printedBy('plain.ts', folder)).toEqual(JSON.parse(stdout))
})
