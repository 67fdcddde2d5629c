/** A simulated lab whose commands must succeed, and whose pictures must have a short caption and no mistake. */
import { expect } from 'vitest'
import type { RecordedRun } from '../../../../src/browser-lab/run/recorded-run.ts'
import type { Setup } from '../../../../src/browser-lab/run/recording.ts'
import type { Picture, PictureItem } from '../../../../src/protocol/public/types.ts'
import { give, withRun } from '../node-runs.ts'

export interface DrawnLab {
  readonly run: RecordedRun
  /** Gives the commands, and returns the text of the last answer. */
  ask(...lines: (string | undefined)[]): Promise<string>
  /** Returns the picture after a simulated second, in which the lab samples it. */
  picture(): Promise<Picture>
  menu(id: string): Promise<string[]>
}

export const textOf = (item: PictureItem | null | undefined): string => (typeof item === 'string' ? item : (item?.text ?? ''))

export function withDrawnLab(setup: Setup, use: (lab: DrawnLab) => Promise<void>): Promise<void> {
  return withRun(setup, async (run) => {
    const events = [...run.lab.run.events.recent()]
    run.lab.run.events.listen((event) => void events.push(event))
    const ask: DrawnLab['ask'] = async (...lines) => {
      let text = ''
      for (const line of lines) {
        const answer = await give(run, String(line), !line?.endsWith('&'))
        if (answer === undefined) continue
        expect(answer, line).toMatchObject({ status: 'ok' })
        text = answer.value ?? answer.text ?? ''
      }
      return text
    }
    const picture = async (): Promise<Picture> => {
      await ask('wait 1s')
      return run.lab.scene.picture ?? {}
    }
    await use({ run, ask, picture, menu: async (id) => Object.values((await picture()).nodes?.[id]?.commands ?? {}) })
    await ask('kill all', 'wait 1s')
    const pictures = events.filter(({ type }) => type === 'picture')
    expect(pictures.length).toBeGreaterThan(1)
    for (const event of pictures) {
      expect(event.picture).not.toHaveProperty('mistake')
      // Raft's picture adds only menus to its logs.
      if (setup.mode !== 'raft') expect(event.picture).toHaveProperty('caption', expect.stringMatching(/^.{1,90}$/))
    }
  })
}
