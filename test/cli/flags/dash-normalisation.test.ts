import { expect, it } from 'vitest'
import { normaliseDashes } from '../../../src/cli/flags/dash-normalisation.ts'

it('dashes that a word processor made are those of a flag, and nothing else changes', () => {
  expect(normaliseDashes(['run', '—check', '–-json=a—b', '–t', '--seed', '-j', 'a–b.md', '–5', '--', '—check'])).toEqual([
    ...['run', '--check', '--json=a—b', '-t', '--seed', '-j', 'a–b.md', '–5', '--', '—check'],
  ])
})
