/** The bar at the top: what to open, how to share it, and how the page looks. */

import { hidesAnything, lessonOf } from '../shown-lab.ts'
import { ViewSwitch } from './ViewSwitch.tsx'
import './header.css'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { IconButton } from '../IconButton.tsx'
import { savePicture } from '../picture/export/svg-export.ts'
import { useClient, useLab } from '../use-lab.ts'
import { AboutDialog } from './AboutDialog.tsx'
import { LessonsDialog } from './LessonsDialog.tsx'
import { ModeMenu } from './ModeMenu.tsx'
import { useDownload } from './use-download.tsx'
import { useLinkCopy } from './use-link-copy.tsx'
import { useScheme } from './use-scheme.ts'

export interface HeaderProps {
  readonly isPictureAlone: boolean
  setPictureAlone(isAlone: boolean): void
  startStory(): void
}

export function Header({ isPictureAlone, setPictureAlone, startStory }: HeaderProps): JSX.Element {
  const client = useClient()
  const [dialog, setDialog] = useState<'lessons' | 'challenges' | 'about' | null>(null)
  const [isMenuOpen, setMenuOpen] = useState(false)
  const [scheme, setScheme] = useScheme()
  const hasChallenges = useLab(({ lessons }) => lessons.some(({ score }) => score !== undefined))
  const hidesParts = useLab(hidesAnything)
  const link = useLinkCopy()
  const download = useDownload()
  const otherScheme = scheme === 'dark' ? 'light' : 'dark'
  const openLessons = (): void => {
    // The list comes from a session, and a refused link has none.
    if (client.state.phase.name === 'closed' && client.state.lessons.length === 0) client.startAgain()
    setDialog('lessons')
  }
  return (
    <header class="page-header">
      <h1>Splitbrain</h1>
      <button type="button" class="simulated" title="What does this mean?" onClick={() => setDialog('about')}>
        simulated
      </button>
      <nav aria-label="Labs">
        <ModeMenu />
        <IconButton icon="lessons" label="Lessons" class="lessons-button" onClick={openLessons} />
        {client.content.modes.some(({ name }) => name === 'dynamo') && (
          <IconButton icon="play" label="Watch a story" class="story-button" onClick={startStory} />
        )}
        {hasChallenges && <IconButton icon="flag" label="Challenges" class="challenges-button" onClick={() => setDialog('challenges')} />}
      </nav>
      <IconButton
        icon="menu"
        label="More"
        class="quiet icon-only more"
        aria-expanded={isMenuOpen}
        onClick={() => setMenuOpen(!isMenuOpen)}
      />
      {/* biome-ignore lint/a11y: the clicks come from the buttons inside, also by keyboard */}
      <div class={isMenuOpen ? 'page-tools open' : 'page-tools'} onClick={() => setMenuOpen(false)}>
        <ViewSwitch />
        {hidesParts && <IconButton icon="controls" label="Show all controls" class="quiet show-all" onClick={() => client.showAll()} />}
        <IconButton icon="again" label="Start again" class="quiet minor" onClick={() => client.startAgain()} />
        {link.button}
        {download.button}
        <IconButton icon="picture" label="Save the picture" class="quiet minor" onClick={() => savePicture(document)} />
        <IconButton
          icon={isPictureAlone ? 'beside' : 'alone'}
          label={isPictureAlone ? `Show the ${lessonOf(client.state) === null ? 'terminal' : 'text'}` : 'Picture only'}
          class="quiet minor"
          onClick={() => setPictureAlone(!isPictureAlone)}
        />
        <IconButton
          icon={otherScheme}
          label={scheme === 'dark' ? 'Light colours' : 'Dark colours'}
          class="quiet minor"
          onClick={() => setScheme(otherScheme)}
        />
        <IconButton icon="about" label="About" class="quiet minor" onClick={() => setDialog('about')} />
      </div>
      {link.result}
      {download.result}
      {dialog === 'about' && <AboutDialog onClose={() => setDialog(null)} />}
      {(dialog === 'lessons' || dialog === 'challenges') && (
        <LessonsDialog list={dialog} showList={setDialog} onOpen={() => setPictureAlone(false)} onClose={() => setDialog(null)} />
      )}
    </header>
  )
}
