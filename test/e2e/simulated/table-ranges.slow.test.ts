/** Runs selects of ranges through the built command, where the checkers must tell right answers from wrong ones. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

async function expectPass(setting: string, commands: readonly string[]): Promise<void> {
  const folder = freshFolder()
  const head = `mode: sharded\nnodes: 2\nreplicas: 1\n${setting}\ntables: "t: id price=number, rows price: ..49.99 | 50.."`
  writeFileSync(join(folder, 'a.md'), `---\n${head}\n---\n\`\`\`lab\n> ${commands.join('\n> ')}\n\`\`\`\n`)
  const result = await runBuilt(['run', 'a.md', '--simulated'], '', folder)
  expect(result.code, JSON.stringify(result)).toBe(0)
}

test.each([
  ['none', 'tables'],
  ['range-asks-one', 'not tables'],
])('with the bug %s, "%s" holds', async (bug, claim) => {
  await expectPass(`bug: ${bug}`, ['insert t a -1.5', 'insert t b 50.0', 'select t price>-2', `expect ${claim}`])
})

test.each([
  ['price=9..10', 'not serializable'],
  ['price=9.500', 'not serializable'],
  ['price<9.5', 'serializable'],
])('if two transactions select %s and insert 9.5, the history is %s', async (query, claim) => {
  const both = (command: string): string[] => ['c1', 'c2'].map((client) => `${command.replace('ID', client)} as=${client}`)
  await expectPass('isolation: snapshot', [...['begin', `select t ${query}`, 'insert t ID 9.5', 'commit'].flatMap(both), `expect ${claim}`])
})
