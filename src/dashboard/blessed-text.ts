/** Converts styled rows to text with the escape sequences that blessed understands. */
import { renderRow, type Style, type StyledRow, toDisplayable } from '../tui/style/styled-text.ts'

/** blessed does not support the dim attribute, which the 16-colour palette uses for grey text. */
const GREY = '\x1b[90m'
const RESET = '\x1b[0m'

export function toBlessedText(rows: readonly StyledRow[], style: Style): string {
  return rows
    .map((row) =>
      row
        .map((part) =>
          part.tone === 'dim' && style.palette === 'sixteen' ? grey(toDisplayable(part.text, style), style) : renderRow([part], style),
        )
        .join(''),
    )
    .join('\n')
}

function grey(text: string, { colour }: Style): string {
  return colour && text !== '' ? `${GREY}${text}${RESET}` : text
}
