/** Tests the events that tell the user whether an unanswered write was later committed or deleted. */
import { expect, test } from 'vitest'
import { playTranscript } from '../../../sim/transcript/player.ts'

async function fates(...commands: readonly string[]): Promise<readonly string[]> {
  const start = ['cluster nodes=3 check-quorum=off', 'elect n1', 'put city Oslo via=n1']
  const text = await playTranscript([...start, ...commands, 'wait 500ms', '----', ''].join('\n'))
  return text.split('\n').filter((row) => /^n\d (?:deleted|committed) /.test(row))
}

const ROMA = 'put city Roma via=n1 timeout=200ms'
const UNHEARD = ['cut n2>n1', 'cut n3>n1']

test('an overwritten write is reported with the leader that lacks it', async () => {
  expect(await fates('partition n1 | n2 n3', ROMA, 'elect n2', 'heal')).toEqual([
    'n1 deleted "put city Roma": not committed, and leader n2 lacks it',
  ])
})

test('a write committed late, by its own leader or the next, is reported with that leader', async () => {
  expect(await fates(...UNHEARD, ROMA, 'wait 1s', 'heal')).toEqual(['n1 committed "put city Roma": a majority has it on disk'])
  expect(await fates(...UNHEARD, ROMA, 'kill n1', 'elect n2')).toEqual(['n2 committed "put city Roma": a majority has it on disk'])
})

test('a write acknowledged in time is not reported, even after all nodes restart', async () => {
  expect(await fates('kill n1 n2 n3', 'restart n1 n2 n3', 'elect n2')).toEqual([])
})
