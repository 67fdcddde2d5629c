/** Opens a session's run, and shows a new cluster as soon as it is healthy. The screen's code is loaded only afterwards. */
import { countUnanswered } from '../../course/lessons/player/questions.ts'
import type { LabEvent } from '../../events/event-types.ts'
import type { FromWorker, SessionRequest } from '../messages.ts'
import { PACKAGE_FOLDER } from '../pack/page-content.ts'
import { checkSetup } from '../run/page-rules.ts'
import { RecordedRun } from '../run/recorded-run.ts'
import { Playhead } from './playhead.ts'

/** A new cluster runs as fast as it can until it is healthy, but for no longer than this. */
const WARM_UP_MS = 3_000

export interface OpenedRun {
  readonly run: RecordedRun
  readonly playhead: Playhead
  /** The events that the screen has missed. */
  readonly earlyEvents: readonly LabEvent[]
}

function isWarmingUp({ game, nowMs, lab }: RecordedRun): boolean {
  return game === undefined ? nowMs < WARM_UP_MS && lab.scene.observed?.state !== 'healthy' : game.activity !== 'waiting'
}

export async function openRun(request: SessionRequest, post: (message: FromWorker) => void): Promise<OpenedRun> {
  const { recording, isShared = false, catchUp } = request
  const { setup, untilMs } = recording
  checkSetup(setup)
  if ('mode' in setup && setup.settings !== undefined)
    await (await import('../run/setup-settings.ts')).checkSettings(setup.mode, setup.settings)
  // No progress is saved during an exact replay, which is abandoned if it differs from what the user did.
  let isLive = (): boolean => false
  const mayCount = (): boolean => !isShared && isLive()
  const hasAllAnswers = (): boolean => run.player !== null && countUnanswered(run.player.state) === 0
  const saver =
    'lesson' in setup ? (await import('./lesson-progress.ts')).createSaver(setup.lesson, { mayCount, hasAllAnswers }, post) : undefined
  const run: RecordedRun = await RecordedRun.open(setup, { saver, baseDir: PACKAGE_FOLDER })
  isLive = () => catchUp !== undefined || run.nowMs > untilMs || run.inputs.at(-1)?.atMs === untilMs
  const playhead = new Playhead(run)
  const earlyEvents: LabEvent[] = []
  if (untilMs === 0) {
    // Each listener gets the announcements anyway.
    const unlisten = run.lab.on('event', (event) => event.isAnnouncement === true || earlyEvents.push(event))
    while (isWarmingUp(run)) {
      await run.tick()
      playhead.capture()
    }
    unlisten()
    playhead.toPresent()
    post({ type: 'moment', moment: playhead.nextMoment() })
  }
  return { run, playhead, earlyEvents }
}
