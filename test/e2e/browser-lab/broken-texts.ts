/** Watches the picture for the words that a missing value leaves in a text or a coordinate. It runs in the browser. */
export function watchBrokenTexts() {
  const faults = new Set<string>()
  const box = document.querySelector('.picture-box')
  const look = () => {
    const card = Number(document.querySelector<HTMLElement>('.lesson-panel')?.dataset.card) + 1
    const texts = /\b(?:null|undefined)\b|NaN/.test(box.innerHTML) ? box.innerHTML.split(/[<>"]/) : []
    for (const text of texts) if (/\b(?:null|undefined)\b|NaN/.test(text)) faults.add(`card ${card}: ${text}`)
  }
  // An observer sees every rendering, also those between two animation frames.
  new MutationObserver(look).observe(box, { subtree: true, childList: true, characterData: true, attributes: true })
  look()
  Object.assign(globalThis, { brokenTexts: () => [...faults] })
}
