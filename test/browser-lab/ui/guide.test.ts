import { describe, expect, it } from 'vitest'
import type { PictureScene } from '../../../src/browser-lab/messages.ts'
import { invitationOf } from '../../../src/browser-lab/ui/guide/invitation.ts'
import { STEPS, STORY_COMMANDS } from '../../../src/browser-lab/ui/guide/story.ts'
import {
  FIRST_PROGRESS,
  followRun,
  goBack,
  goNext,
  isStoryProgress,
  resumeAfter,
  type StoryProgress,
  shownStep,
} from '../../../src/browser-lab/ui/guide/story-progress.ts'
import type { LabState } from '../../../src/browser-lab/ui/lab-state.ts'
import { TO_NOW } from '../../../src/browser-lab/ui/time/time-controls.ts'
import { startingNode } from '../../../src/events/scene/scene.ts'
import { momentAt, STOPPED_TIME, sceneWith, stateWith } from './lab-states.ts'

describe('the invitation', () => {
  const invited = (scene: PictureScene, ...given: readonly string[]): string | null | undefined => {
    const invitation = invitationOf(
      scene,
      given.map((text) => ({ atMs: 0, kind: 'command', text })),
    )
    return invitation === null ? null : invitation.action?.line
  }
  const raft = (leader: string | null, dead?: string): PictureScene =>
    sceneWith({
      banner: { claim: 'agree', tries: ['put city Oslo', 'kill leader', 'get city'] },
      nodes: ['n1', 'n2', 'n3'].map((id) => ({ ...startingNode(id), state: id === dead ? 'dead' : 'live' })),
      leader,
    })

  it('kills the leader, waits for the next one, writes, and ends', () => {
    expect(invited(raft(null))).toBeUndefined()
    expect(invited(raft('n1'), 'speed 1/20', 'step')).toBe('kill leader')
    expect(invited(raft('n1'), 'kill leader')).toBeUndefined()
    expect(invited(raft('n1', 'n1'), 'kill leader')).toBeUndefined()
    expect(invited(raft('n2', 'n1'), 'kill leader')).toBe('put city Oslo')
    expect(invited(raft('n2', 'n1'), 'kill leader', 'put city Oslo')).toBeNull()
  })

  it("follows the mode's examples if it has no leader, and ends at any other command", () => {
    const dynamo = sceneWith({ banner: { claim: 'keep', tries: ['put cart eggs', 'kill replica(cart,1)'] } })
    expect(invited(dynamo)).toBe('put cart eggs')
    expect(invited(dynamo, 'put cart eggs')).toBe('kill replica(cart,1)')
    expect(invited(dynamo, 'kill n2')).toBeNull()
  })
})

describe('the story', () => {
  const READ = STORY_COMMANDS.indexOf('get seat via=n3')
  const HOLD = [{ type: 'hold', isHeld: true }]
  const at = (atMs: number, endMs = atMs): LabState => stateWith({ moment: momentAt(atMs, { endMs }) })
  const answered = (atMs: number, text: string, answer: unknown): LabState => ({
    ...at(atMs),
    scene: sceneWith({ commands: [{ atNs: atMs, text, author: 'person', answer }] }),
  })
  /** Step n begins at n seconds, and is answered 200 ms later. */
  const begun = (index: number): StoryProgress => (index === 0 ? FIRST_PROGRESS : goNext(done(index - 1), at(index * 1000)).progress)
  const done = (index: number, answer = STEPS[index].expects): StoryProgress => {
    const progress = begun(index)
    return followRun(progress, answered(index * 1000 + 200, progress.awaited.line, answer)).progress
  }

  it('waits for the answer and its picture, and then for the reader', () => {
    expect(followRun(begun(1), answered(1200, STEPS[1].line, null))).toBeNull()
    expect([goNext(begun(1), at(9000)), goNext(done(1), at(1220)), followRun(done(1), at(1220))]).toEqual([null, null, null])
    expect(goNext(done(1), at(2000)).messages).toEqual([TO_NOW, { type: 'submit', lines: [STEPS[2].line] }])
  })

  it('holds the run once, and again after a visit to the past', () => {
    const { progress, messages } = followRun(done(1), at(2000))
    expect([messages, followRun(progress, at(900_000))]).toEqual([HOLD, null])
    expect(followRun(followRun(progress, at(500, 2000)).progress, at(2000)).messages).toEqual(HOLD)
  })

  it.each([
    [1000, 0, 'answered', undefined, 2000],
    [1100, 1, 'running', 1000, 2000],
    [1200, 1, 'answered', 1000, 3000],
    [3000, 2, 'answered', 2000, TO_NOW.atMs],
  ])('shows the step of the past moment %i, and only seeks from there', (atMs, index, status, backMs, nextMs) => {
    const past = at(atMs, 4000)
    expect(shownStep(done(3), past)).toEqual({ index, status })
    expect(goBack(done(3), past)?.messages[0].atMs).toBe(backMs)
    expect(goNext(done(3), past).messages).toEqual([{ type: 'seek', atMs: nextMs }])
  })

  it('lets stopped time go on with Next', () => {
    expect(goNext(begun(1), stateWith({ scene: sceneWith(STOPPED_TIME) })).messages).toEqual([{ type: 'submit', lines: ['speed 1/20'] }])
  })

  it('stops if an answer is not the one that its caption tells', () => {
    const strayed = done(READ, { status: 'ok', value: 'Ada' })
    expect([shownStep(strayed, at(9000)).status, shownStep(strayed, at(1000, 9000)).status]).toEqual(['strayed', 'answered'])
    expect(goNext(strayed, at(9000))).toBeNull()
  })

  it('does not take an earlier answer for that of its own command', () => {
    const before = answered(9000, 'speed 1/20', { status: 'ok' })
    const { progress } = goNext(done(STORY_COMMANDS.length - 1), before)
    expect(followRun(progress, before)).toBeNull()
    expect(followRun(progress, answered(9500, 'speed 1/20', { status: 'ok' })).progress.answeredAtMs.at(-1)).toBe(9500)
  })

  const replayed = (untilMs: number, ...inputs: readonly [number, string][]) => ({
    setup: { mode: 'dynamo' },
    inputs: inputs.map(([atMs, line]) => ({ type: 'do', atMs, line })),
    untilMs,
  })

  it('holds the run again after a reload, and repeats no command', () => {
    const held = followRun(done(1), at(2000)).progress
    const { progress, messages } = resumeAfter(held, replayed(1200, [1000, STEPS[1].line]))
    expect([messages, followRun(progress, at(2000)).messages]).toEqual([[], HOLD])
  })

  it('gives the lines that a reload has cut off', () => {
    const cure = STORY_COMMANDS.length
    const { progress, messages } = resumeAfter(begun(2), replayed(1200, [1000, STEPS[1].line]))
    expect([progress.leftAtMs, messages]).toEqual([[1000, 1200], [{ type: 'submit', lines: [STEPS[2].line] }]])
    const inReset = replayed(cure * 1000 + 20, [100, 'speed 1/20'], [cure * 1000, STEPS[cure].line])
    expect(resumeAfter(begun(cure), inReset).messages).toEqual([{ type: 'submit', lines: ['speed 1/20'] }])
    expect(resumeAfter(FIRST_PROGRESS, replayed(0))).toBeNull()
  })

  it("takes from the browser's history only a progress in this story", () => {
    const ofOtherStory = { ...done(2), awaited: { line: 'kill n1' } }
    const tooLong = { ...done(2), leftAtMs: STEPS.map(() => 0) }
    expect([done(2), undefined, {}, ofOtherStory, tooLong].map(isStoryProgress)).toEqual([true, false, false, false, false])
  })

  it('lets the run go on after the last step', () => {
    const last = done(STEPS.length - 1)
    expect([goNext(last, at(90_000)), followRun(last, at(90_000))]).toEqual([null, null])
  })
})
