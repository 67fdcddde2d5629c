/** A menu whose items show the commands that they run. */
import type { JSX } from 'preact'
import type { Menu, MenuItem } from './menus.ts'

export function MenuList({ menu, choose }: { readonly menu: Menu; choose(item: MenuItem): void }): JSX.Element {
  const { title, note = '', body = '', items } = menu
  return (
    <>
      <h3 id="picture-popover-title">{title}</h3>
      {body !== '' && <pre>{body}</pre>}
      {note !== '' && <p>{note}</p>}
      {items.length > 0 && (
        <div role="menu" aria-label={title}>
          {items.map((item) => (
            <button
              key={`${item.label} ${detailOf(item)}`}
              type="button"
              role="menuitem"
              data-command={'commands' in item ? item.commands.join('\n') : undefined}
              onClick={() => choose(item)}
            >
              <span>{'commands' in item ? item.label : `${item.label}…`}</span>
              <code>{detailOf(item)}</code>
            </button>
          ))}
        </div>
      )}
    </>
  )
}

function detailOf(item: MenuItem): string {
  if ('commands' in item) return item.commands.join('\n')
  return 'opens' in item ? item.detail : `partition ${item.partitionFrom} … | …`
}
