import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readAnswerKey } from '../../src/marking/answer-key.ts'
import { submissionsInSlice } from '../../src/marking/mark-exercises.ts'
import { findSubmissions } from '../../src/marking/submissions/file-discovery.ts'
import { groupIdentical, parseSubmission } from '../../src/marking/submissions/submission-preparation.ts'
import { fence, keyText, papers } from './submission-fixtures.ts'

it('identical submissions go to the same CI slice, and each student is in exactly one slice', () => {
  const solve = (value: number): string => fence('lab todo it', `> put a ${value}`)
  const key = keyText(solve(1) + fence('lab check it', '> get a', '1'))
  const folder = papers({ 'key.md': key, 'ada.md': solve(1), 'bob.md': solve(1), 'cem.md': solve(2), 'dan.md': '', 'eve.md': solve(1) })
  const file = join(folder, 'key.md')
  const request = { solutions: [folder], key: file, seedFromName: false, jobs: 1, patience: 1, csv: null }
  const all = findSubmissions([folder], [file]).map((solution) => parseSubmission(readAnswerKey(file), solution, request))
  const part = (number: number) => submissionsInSlice(all, { part: number, of: 2 }).map(({ solution }) => solution.student)
  expect([part(1), part(2)]).toEqual([['ada', 'bob', 'dan', 'eve'], ['cem']])
  expect(submissionsInSlice(all, undefined)).toEqual(all)
})

it('submissions that differ only in whitespace between words share one run', () => {
  const todo = (line: string): string => fence('lab todo it', line)
  const key = keyText(todo('> put a 1') + fence('lab check it', '> get a', '1'))
  const folder = papers({
    'key.md': key,
    'ada.md': todo('> put a 1'),
    'bob.md': todo('> put  a 1  '),
    'cem.md': todo('> put a "1  2"'),
    'dan.md': todo('> put a "1 2"'),
  })
  const file = join(folder, 'key.md')
  const request = { solutions: [folder], key: file, seedFromName: false, jobs: 1, patience: 1, csv: null }
  const all = findSubmissions([folder], [file]).map((solution) => parseSubmission(readAnswerKey(file), solution, request))
  expect(groupIdentical(all).map((pile) => pile.map(({ solution }) => solution.student))).toEqual([['ada', 'bob'], ['cem'], ['dan']])
})
