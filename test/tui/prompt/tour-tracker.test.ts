import { describe, expect, it } from 'vitest'
import { TourTracker } from '../../../src/tui/prompt/tour-tracker.ts'

const judged = (verdict: string) => ({ time: 0, type: 'check', name: 'linearizable', verdict: { verdict } })

describe('tour progress', () => {
  it('holds the worst verdict of check until the next command or fault', () => {
    const tour = new TourTracker()
    tour.onSubmit('check', [])
    for (const verdict of ['valid', 'invalid', 'unknown']) tour.onEvent(judged(verdict))
    expect(tour.progress).toMatchObject({ checked: true, verdict: 'invalid' })
    tour.onSubmit('put city Oslo', [])
    expect(tour.progress).toMatchObject({ checked: true, verdict: null })
    tour.onSubmit('check', [])
    tour.onEvent(judged('valid'))
    expect(tour.progress.verdict).toBe('valid')
    tour.onEvent({ time: 1, type: 'fault' })
    expect(tour.progress).toMatchObject({ checked: false, verdict: null })
  })

  it('a single named check sets no overall verdict', () => {
    const tour = new TourTracker()
    tour.onSubmit('check availability', [])
    tour.onEvent(judged('valid'))
    expect(tour.progress).toMatchObject({ checked: true, verdict: null })
  })
})
