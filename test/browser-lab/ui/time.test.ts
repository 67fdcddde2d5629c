import { describe, expect, it } from 'vitest'
import type { TimelineMark } from '../../../src/browser-lab/messages.ts'
import { LIMITS } from '../../../src/browser-lab/run/recording.ts'
import { speedMenu } from '../../../src/browser-lab/ui/time/speed-menu.ts'
import { isPlaying, playOrPause, sliderKey, stepForward, TO_NOW } from '../../../src/browser-lab/ui/time/time-controls.ts'
import { commandNear, trackPaths } from '../../../src/browser-lab/ui/time/track.ts'
import { momentAt, STOPPED_TIME, sceneWith, stateWith } from './lab-states.ts'

describe('the time controls', () => {
  const paused = stateWith({ scene: sceneWith(STOPPED_TIME) })

  it('are commands in the present', () => {
    expect(playOrPause(stateWith(), 1)).toEqual({ type: 'submit', lines: ['speed 0'] })
    expect(playOrPause(paused, 1 / 5)).toEqual({ type: 'submit', lines: ['speed 1/5'] })
    expect(stepForward(stateWith())).toEqual({ type: 'submit', lines: ['speed 0', 'step'] })
    expect(stepForward(paused)).toEqual({ type: 'submit', lines: ['step'] })
  })

  it.each([true, false])('give no command in the past, which would discard the future (held: %s)', (isHeld) => {
    const past = { ...paused, moment: momentAt(500, { endMs: 1000, isHeld }) }
    expect(isPlaying(past)).toBe(!isHeld)
    expect(playOrPause(past, 1)).toEqual({ type: 'hold', isHeld: !isHeld })
    expect(stepForward(past)).toEqual({ type: 'skip', direction: 1 })
  })

  it('let a link go on with one click, also if it ends in stopped time', () => {
    const moment = momentAt(1000, { isHeld: true })
    expect(playOrPause(stateWith({ moment }), 1)).toEqual({ type: 'hold', isHeld: false })
    expect(playOrPause({ ...paused, moment }, 1)).toEqual({ type: 'submit', lines: ['speed 1'] })
  })

  it('give the slider keys that always move, and leave Tab to the browser', () => {
    expect(sliderKey('ArrowRight', 0, 9000)).toEqual({ type: 'skip', direction: 1 })
    expect(sliderKey('PageDown', 1000, 9000)).toEqual({ type: 'seek', atMs: 0 })
    expect(sliderKey('PageUp', 0, 100_000)).toEqual({ type: 'seek', atMs: 10_000 })
    expect(sliderKey('End', 0, 9000)).toBe(TO_NOW)
    expect(sliderKey('Tab', 0, 9000)).toBeNull()
  })
})

describe('the speed menu', () => {
  it("includes the lab's slow motion in the speeds of stored moments, and gives no command", () => {
    const { chosen, choices } = speedMenu(1 / 20, 1)
    expect(chosen).toBe('1/20')
    expect(choices[1]).toEqual({ speed: '1/60', message: { type: 'playback-speed', speed: 1 / 3 } })
    expect(speedMenu(1 / 20, 1 / 3).chosen).toBe('1/60')
  })

  it('gives commands in the present, and lists a speed that was typed', () => {
    const { chosen, choices } = speedMenu(1 / 7, undefined)
    expect(choices.find(({ speed }) => speed === chosen)?.message).toEqual({ type: 'submit', lines: ['speed 1/7'] })
  })
})

describe("the slider's track", () => {
  const marks: readonly TimelineMark[] = [
    { atMs: 20, kind: 'health', state: 'unhealthy' },
    { atMs: 100, kind: 'health', state: 'healthy' },
    { atMs: 400, kind: 'command', text: 'kill n1' },
    { atMs: 450, kind: 'command', text: 'kill n2' },
    { atMs: 500, kind: 'health', state: 'unhealthy' },
    { atMs: 900, kind: 'health', state: 'degraded' },
  ]

  it('draws each state until the next, but not the start as an outage', () => {
    expect(trackPaths(marks)).toEqual({
      healthy: 'M100 14H500',
      unhealthy: 'M500 14H900',
      degraded: `M900 14H${LIMITS.ms}`,
      commands: 'M400 0v6M450 0v6',
    })
  })

  it('names the nearest command within reach', () => {
    expect(commandNear(marks, 440, 50)).toBe('kill n2')
    expect(commandNear(marks, 900, 50)).toBeNull()
  })
})
