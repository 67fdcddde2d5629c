import { expect, test } from 'vitest'
import { runBuilt } from '../../built-cli-runner.ts'

const BOTH_SIDES = ['partition n1 n2 | n3 n4 n5', 'put trip Rome via=n1', 'put trip Oslo via=n3']

async function outputOf(lines: readonly string[], ...flags: string[]): Promise<string> {
  const { out } = await runBuilt(['--mode', 'dynamo', '--simulated', '--seed', '1', ...flags], `${lines.join('\n')}\n`)
  return out
}

test('the command in the note on a put without siblings makes siblings', async () => {
  const command = /^# .*To get siblings: (.*)$/m.exec(await outputOf(BOTH_SIDES))?.[1]
  expect(command).toMatch(/^put trip Rome as=c1 via=n[12]$/)
  expect(await outputOf([...BOTH_SIDES, command ?? '', 'recover', 'wait 10s', 'get trip r=3'])).toMatch(/^Oslo \| Rome$/m)
})

test('there is no such note if the last writer wins', async () => {
  const out = await outputOf([...BOTH_SIDES, 'get trip via=n3'], '--set', 'versions=lww')
  expect(out).toMatch(/^Oslo$/m)
  expect(out).not.toContain('siblings')
})
