import { execaSync } from 'execa'
import { expect, it } from 'vitest'
import { wrapShellCommands } from '../../../../src/tui/session/shell-command-wrap.ts'

it('a command that does not fit after its label moves to its own line', () => {
  const command = 'splitbrain --mode sharded --nodes 6 --seed 1234567890 --placement range'
  expect(wrapShellCommands([`run it again: ${command}`], 80)).toEqual(['run it again:', command])
  expect(wrapShellCommands([`    again     ${command}`], 80)).toEqual(['    again', command])
  const others = [`run it again: ${command}`, `no command ${'x '.repeat(60)}`]
  expect(wrapShellCommands(others, 100)).toEqual(others)
})

it('a longer command wraps between words, and a shell parses it to the same arguments', () => {
  const command = `splitbrain run 'my labs/it'\\''s a lab.md' --seed 1234567890 --patience 2 --bail --folder '/home/ada/a  b'`
  const words = (text: string): string => execaSync('sh', ['-c', `printf '%s\\n' ${text}`]).stdout
  for (const columns of [40, 60, 80]) {
    const [label, ...rows] = wrapShellCommands([`again: ${command}`], columns)
    expect(label).toBe('again:')
    expect(rows.filter((row) => row.length > columns)).toEqual([])
    expect(words(rows.join('\n'))).toBe(words(command))
  }
})
