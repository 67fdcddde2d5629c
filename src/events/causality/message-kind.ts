/** Returns the type of a traced datagram's first message: `append` for `append+2`. */
export function messageKind(type: string): string {
  const plus = type.indexOf('+')
  return plus > 0 ? type.slice(0, plus) : type
}
