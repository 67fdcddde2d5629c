import { describe, expect, it } from 'vitest'
import type { PictureScene } from '../../../src/browser-lab/messages.ts'
import { invitationOf } from '../../../src/browser-lab/ui/guide/invitation.ts'
import { CURE_COMMANDS, STORY_COMMANDS } from '../../../src/browser-lab/ui/guide/story.ts'
import { advanceStory, beginStep, type StoryProgress } from '../../../src/browser-lab/ui/guide/story-progress.ts'
import type { LabState } from '../../../src/browser-lab/ui/lab-state.ts'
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
  const answered = (text: string, answer: unknown, atNs = 1): LabState =>
    stateWith({ scene: sceneWith({ commands: [{ atNs, text, author: 'person', answer }] }) })
  const READ = STORY_COMMANDS.indexOf('get seat via=n3')
  const reading = beginStep('break', READ, stateWith()).progress
  const afterRead = (value: string): StoryProgress =>
    advanceStory(reading, answered('get seat via=n3', { status: 'ok', value }))?.progress as StoryProgress

  it('waits for the answer, and then for the reader', () => {
    expect(advanceStory(reading, answered('get seat via=n3', null))).toBeNull()
    const read = afterRead('free')
    expect(advanceStory(read, stateWith())).toBeNull()
    expect(advanceStory(read, stateWith({ moment: momentAt(9000) }))?.lines).toEqual(['check linearizable'])
  })

  it('gives no command in the past or in stopped time', () => {
    expect(advanceStory(afterRead('free'), stateWith({ moment: momentAt(9000, { endMs: 9500 }) }))).toBeNull()
    expect(advanceStory(afterRead('free'), stateWith({ moment: momentAt(9000), scene: sceneWith(STOPPED_TIME) }))).toBeNull()
  })

  it('stops if an answer is not the one that its caption tells', () => {
    expect(afterRead('Ada').status).toBe('strayed')
    expect(advanceStory(afterRead('Ada'), stateWith({ moment: momentAt(9000) }))).toBeNull()
  })

  it('does not take an earlier answer for that of its own command', () => {
    const before = answered('speed 1/20', { status: 'ok' })
    const { progress, lines } = beginStep('cure', 0, before)
    expect(lines).toEqual([CURE_COMMANDS[0], 'speed 1/20'])
    expect(advanceStory(progress, before)).toBeNull()
    expect(advanceStory(progress, answered('speed 1/20', { status: 'ok' }, 2))?.progress.nextAtMs).toBeGreaterThan(1000)
  })

  it('ends with the check', () => {
    const { progress } = beginStep('break', STORY_COMMANDS.length - 1, stateWith())
    expect(advanceStory(progress, answered('check linearizable', { status: 'fail' }))?.progress.status).toBe('ended')
  })
})
