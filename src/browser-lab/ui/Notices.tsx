/** Notices that float over the page, so that nothing moves when they come and go. */
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { IconButton } from './IconButton.tsx'
import { sentence } from './sentence.ts'
import { useClient, useLab, useNews } from './use-lab.ts'

const LOST_RUN = 'The earlier run cannot be continued. The page or the lesson may have changed since then.'
const CAUGHT_UP =
  "The page or the lesson has changed since this run was made. Today's lesson was played up to the same place. The answers are kept, except to questions that have changed."

const UNSTORED =
  'This browser cannot store your work: its storage is full or turned off. Before you close the page, use Copy link or Hand in.'

/** A notice ends with its session, except the one about the storage. */
export function Notices(): JSX.Element {
  const session = useLab((state) => state.session)
  const hasUnstoredWork = useLab((state) => state.hasUnstoredWork)
  const [isUnstoredRead, setUnstoredRead] = useState(false)
  return (
    <div class="notices" role="alert">
      {hasUnstoredWork && !isUnstoredRead && <Notice onClose={() => setUnstoredRead(true)} text={UNSTORED} />}
      <SessionNotices key={session} />
    </div>
  )
}

function SessionNotices(): JSX.Element {
  const { build } = useClient().content
  const difference = useLab(({ differsFrom, hasLostRun, hasCaughtUp }) => {
    if (hasLostRun) return LOST_RUN
    if (hasCaughtUp) return CAUGHT_UP
    return differsFrom === null ? null : differenceText(differsFrom, build)
  })
  const [declined, setDeclined] = useState<string | null>(null)
  const [isDifferenceRead, setDifferenceRead] = useState(false)
  useNews((news) => news.type === 'declined' && setDeclined(news.why))
  return (
    <>
      {difference !== null && !isDifferenceRead && <Notice onClose={() => setDifferenceRead(true)} text={difference} />}
      {declined !== null && <Notice onClose={() => setDeclined(null)} text={sentence(declined)} />}
    </>
  )
}

function differenceText(linkBuild: string, pageBuild: string): string {
  const cause = linkBuild === pageBuild ? '' : ` The link comes from another version: ${linkBuild}. This page is ${pageBuild}.`
  return `This run differs from the one that was shared.${cause}`
}

function Notice({ text, onClose }: { readonly text: string; onClose(): void }): JSX.Element {
  return (
    <div class="notice">
      <p>{text}</p>
      <IconButton icon="close" label="Close the notice" class="quiet icon-only" onClick={onClose} />
    </div>
  )
}
