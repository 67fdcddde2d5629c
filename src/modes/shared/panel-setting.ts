/** The setting with which a lab chooses the subject of its picture. */
import type { SettingSpec } from '../../protocol/mode.ts'
import type { PictureSource } from '../../protocol/mode-picture.ts'
import type { Picture, PicturePanel } from '../../protocol/public/picture-types.ts'

type Subjects = Readonly<Record<string, (source: PictureSource) => readonly PicturePanel[]>>

export function panelSetting(...subjects: readonly string[]): SettingSpec {
  return {
    name: 'panel',
    kind: 'choice',
    choices: ['usual', ...subjects],
    defaultValue: 'usual',
    live: true,
    help: 'what the picture draws beside the nodes',
  }
}

export function chosenPanels(source: PictureSource, subjects: Subjects): Pick<Picture, 'panels' | 'focus'> {
  const panels = subjects[source.settings.panel ?? '']?.(source) ?? []
  return panels.length === 0 ? {} : { panels, focus: 'panels' }
}
