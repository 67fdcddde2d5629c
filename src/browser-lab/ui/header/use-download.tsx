/** "Download as lab" saves the shown run as a lab file, and says how to run it. */
import { useState } from 'preact/hooks'
import { Dialog } from '../Dialog.tsx'
import { IconButton } from '../IconButton.tsx'
import { saveFile } from '../save-file.ts'
import { sentence } from '../sentence.ts'
import { hasRun, isChallenge, lessonOf } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'
import { type ExportControls, requestExport } from './exports.ts'

export function useDownload(): ExportControls {
  const client = useClient()
  const isEnabled = useLab(hasRun)
  const lesson = useLab(lessonOf)
  const mayHandIn = useLab(isChallenge)
  const fileName = `${lesson?.split('/').at(-1) ?? 'session'}.md`
  const [saved, setSaved] = useState<{ readonly caveat?: string } | null>(null)
  const download = async (): Promise<void> => {
    const lab = await requestExport(client, 'lab')
    if (lab !== null) saveFile(fileName, 'text/markdown', lab.text)
    setSaved(lab)
  }
  return {
    button: <IconButton icon="download" label="Download as lab" class="quiet" disabled={!isEnabled} onClick={download} />,
    result: saved && (
      <Dialog title="Your run as a lab" onClose={() => setSaved(null)}>
        <p>
          Your browser saves the commands as <code>{fileName}</code>. {mayHandIn && 'You can hand in this file. '}To run them on real
          processes, type this in a shell:
        </p>
        <pre>splitbrain run {fileName}</pre>
        {saved.caveat !== undefined && <p class="caveat">{sentence(saved.caveat)}</p>}
        <p class="muted">"About" says how to get Splitbrain.</p>
      </Dialog>
    ),
  }
}
