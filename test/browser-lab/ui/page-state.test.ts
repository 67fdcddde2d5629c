import { describe, expect, it } from 'vitest'
import { sentence } from '../../../src/browser-lab/ui/sentence.ts'
import { shallowEqual } from '../../../src/browser-lab/ui/shallow-equal.ts'
import { fragmentOf } from '../../../src/browser-lab/ui/shown-lab.ts'
import { sceneWith, stateWith } from './lab-states.ts'

describe("the address bar's fragment", () => {
  it('names the lesson, or the mode that a reset has chosen', () => {
    expect(fragmentOf(stateWith({ setup: { lesson: 'election/split-vote' } }))).toBe('lesson=election/split-vote')
    expect(fragmentOf(stateWith({ scene: sceneWith({ mode: 'dynamo' }) }))).toBe('mode=dynamo')
    expect(fragmentOf(stateWith({ scene: null }))).toBe('mode=raft')
  })

  it('keeps a refused link', () => {
    expect(fragmentOf(stateWith({ setup: null, link: { fragment: 'nonsense', untilMs: 0 } }))).toBe('nonsense')
  })
})

it('compares selected state one level deep', () => {
  expect(shallowEqual({ a: 1, b: null }, { a: 1, b: null })).toBe(true)
  expect(shallowEqual({ a: undefined }, { b: undefined })).toBe(false)
  expect(shallowEqual({ a: [] }, { a: [] })).toBe(false)
  expect(shallowEqual(['a'], ['a', 'b'])).toBe(false)
  expect(shallowEqual(null, {})).toBe(false)
})

it('makes a sentence of a reason without changing a name', () => {
  expect(sentence('this run has stopped')).toBe('This run has stopped.')
  expect(sentence('n3 is down.')).toBe('n3 is down.')
})
