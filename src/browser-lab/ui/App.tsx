/** The page's layout, and the state that several of its parts share. */

import './hidden-parts.css'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { GuideBar } from './guide/GuideBar.tsx'
import type { StoryPlayer } from './guide/story-player.ts'
import { useStory } from './guide/use-story.ts'
import { Header } from './header/Header.tsx'
import { CommandLine } from './lesson/CommandLine.tsx'
import { LessonPanel } from './lesson/LessonPanel.tsx'
import { Notices } from './Notices.tsx'
import { PictureBox } from './PictureBox.tsx'
import { RunCover } from './RunCover.tsx'
import { hiddenPartsOf, isInPast, lessonOf } from './shown-lab.ts'
import { ProofPanel } from './status/ProofPanel.tsx'
import { StatusBar } from './status/StatusBar.tsx'
import { useProof } from './status/use-proof.ts'
import { verdictOf } from './status/verdict.ts'
import { TerminalBox } from './terminal/TerminalBox.tsx'
import { TimeBar } from './time/TimeBar.tsx'
import { useClient, useLab } from './use-lab.ts'

export function App({ storyPlayer }: { readonly storyPlayer: StoryPlayer }): JSX.Element {
  const facts = useLab((state) => ({
    'data-phase': state.phase.name,
    'data-health': state.scene?.observed?.state,
    'data-verdict': state.scene === null ? undefined : verdictOf(state.scene),
    'data-time': isInPast(state) ? 'past' : 'present',
    'data-lesson': lessonOf(state) ?? undefined,
    'data-hidden': hiddenPartsOf(state).join(' '),
  }))
  const client = useClient()
  const isPictureAlone = useLab((state) => state.isPictureAlone)
  const lesson = facts['data-lesson']
  // The lesson for which the student has opened the terminal. The next one begins with its text again.
  const [terminalFor, setTerminalFor] = useState<string | null>(null)
  const hasTerminal = !isPictureAlone && (lesson === undefined || lesson === terminalFor)
  const story = useStory(storyPlayer)
  const proof = useProof(story.progress)
  return (
    <main
      {...facts}
      data-side={hasTerminal ? 'terminal' : lesson === undefined ? 'none' : 'lesson'}
      class={isPictureAlone ? 'picture-alone' : undefined}
    >
      <Header isPictureAlone={isPictureAlone} setPictureAlone={(isAlone) => client.setPictureAlone(isAlone)} startStory={story.start} />
      <StatusBar isProofOpen={proof.isOpen} toggleProof={proof.toggle} />
      <div class="stage">
        {proof.isOpen && <ProofPanel isAskedFor={proof.isAskedFor} onClose={proof.toggle} />}
        <PictureBox />
        <RunCover />
      </div>
      {lesson === undefined ? <GuideBar story={story} /> : !hasTerminal && <LessonPanel />}
      {lesson !== undefined && !isPictureAlone && (
        <CommandLine isTerminalOpen={hasTerminal} toggleTerminal={() => setTerminalFor(hasTerminal ? null : lesson)} />
      )}
      <TimeBar />
      <TerminalBox isShown={hasTerminal} />
      <Notices />
    </main>
  )
}
