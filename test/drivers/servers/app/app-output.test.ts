import { expect, it } from 'vitest'
import { AppOutput } from '../../../../src/drivers/servers/app/app-output.ts'
import { Secrets } from '../../../../src/secrets/secrets.ts'

const PASSWORD = '0123456789abcdef'.repeat(2)

function shownOf(...chunks: readonly (readonly [text: string, atMs: number])[]): string[] {
  const shown: string[] = []
  const output = new AppOutput(
    new Secrets(PASSWORD),
    (line) => shown.push(line),
    () => shown.push('(more)'),
  )
  for (const [text, atMs] of chunks) output.add(Buffer.from(text), atMs)
  return shown
}

it('shows a few lines of a flood, says so once, and then a line every two seconds', () => {
  const flood = 'y\n'.repeat(1000)
  expect(shownOf([flood, 0], [flood, 1000], [`late\n${flood}`, 2000])).toEqual([...'yyyyyy', '(more)', 'late'])
})

it('masks a password that two chunks or the cut of a long line split, and drops escape sequences', () => {
  const start = 'x'.repeat(180)
  const shown = shownOf([`\u001b[2J${start}${PASSWORD.slice(0, 9)}`, 0], [`${PASSWORD.slice(9)}\b\r\n`, 1])
  expect(shown).toEqual([`${start}PASSWORD`])
})
