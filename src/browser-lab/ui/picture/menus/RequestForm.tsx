/** Asks for the key and the value of a put or a get. */
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { isUserClient } from '../../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { PictureScene } from '../../../messages.ts'
import { requestCommand, requestsOf } from './menus.ts'

const MAX_LENGTH = 200
const LABELS = { put: 'Put', get: 'Get' } as const

interface RequestFormProps {
  /** The node that gets the request, or the client that sends it. */
  readonly id: EndpointId
  readonly scene: PictureScene
  run(command: string): void
}

export function RequestForm({ id, scene, run }: RequestFormProps): JSX.Element {
  const [key, setKey] = useState(scene.copies?.key ?? 'city')
  const [value, setValue] = useState('Oslo')
  const onSubmit = (event: SubmitEvent): void => {
    event.preventDefault()
    const command = event.submitter?.dataset.command
    if (command !== undefined) run(command)
  }
  return (
    <form onSubmit={onSubmit}>
      <h3 id="picture-popover-title">{`Send a request ${isUserClient(id) ? 'from' : 'to'} ${id}`}</h3>
      <div class="fields">
        <Field name="Key" text={key} set={setKey} />
        <Field name="Value" text={value} set={setValue} />
      </div>
      {requestsOf(scene).map((operation) => {
        const command = requestCommand(operation, key, value, id)
        return (
          <button key={operation} type="submit" disabled={key === ''} data-command={command}>
            <span>{LABELS[operation]}</span>
            <code>{command}</code>
          </button>
        )
      })}
    </form>
  )
}

function Field({ name, text, set }: { readonly name: string; readonly text: string; set(text: string): void }): JSX.Element {
  return (
    <label>
      {name}
      <input
        name={name.toLowerCase()}
        value={text}
        maxLength={MAX_LENGTH}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        onFocus={({ currentTarget }) => currentTarget.select()}
        onInput={({ currentTarget }) => set(currentTarget.value)}
      />
    </label>
  )
}
