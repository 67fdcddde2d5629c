import { expect, it } from 'vitest'
import { HELP_WIDTH } from '../../src/language/help-layout.ts'
import { helpFor } from '../../src/language/help-text.ts'
import { loadMode } from '../../src/modes/load-mode.ts'
import { accepts } from '../language/printed-answers.ts'

const mode = await loadMode('raft')

it.each([
  ['put', ['put K V', '  stores a value', '  as=       the client *', '  via=      *', '  timeout=  how long *', '*', 'for example', '*']],
  ['kill', ['kill S', '  kills node processes *', '  in this command, S selects nodes *', 'for example', '*']],
  ['reads', ['  reads=index  how * (index lease) · live', '*']],
])('accepts the earlier layout of "help %s", but not for another page', async (topic, earlier) => {
  const matches = async (word: string) => {
    const help = helpFor(word, { mode })
    return help.ok && accepts(earlier, help.lines)
  }
  expect(await matches(topic)).toBe(true)
  expect(await matches('get')).toBe(false)
})

it.each([
  ['primary', 'reads', ['  reads=primary  who answers reads. * the client has seen (primary *) · live', '*']],
  ['pbft', 'lie', ['lie S HOW', 'lie S HOW=ARG', '  makes *', '  silent: sends nothing; two-faced: *', 'for example', '*']],
])('splits the long line of %s mode in "help %s", and still accepts it whole', async (name, topic, earlier) => {
  const help = helpFor(topic, { mode: await loadMode(name) })
  const lines = help.ok ? help.lines : []
  expect(lines.filter((line) => line.length > HELP_WIDTH)).toEqual([])
  expect(await accepts(earlier, lines)).toBe(true)
})
