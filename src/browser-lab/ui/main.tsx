/** The entry of the page's script. */
import './page.css'
import './layout.css'
import { render } from 'preact'
import { App } from './App.tsx'
import { followAddress } from './address-bar.ts'
import { StoryPlayer } from './guide/story-player.ts'
import { LabClient } from './lab-client.ts'
import { readPageData } from './page-data.ts'
import { applyScheme, preferredScheme } from './preferences.ts'
import { ClientContext } from './use-lab.ts'

applyScheme(preferredScheme())
void readPageData().then((data) => {
  const client = new LabClient(data)
  client.setScheme(preferredScheme())
  const storyPlayer = new StoryPlayer(client)
  followAddress(client, storyPlayer)
  // For the browser's console, tests and benchmarks.
  Object.assign(globalThis, { splitbrain: client })
  render(
    <ClientContext.Provider value={client}>
      <App storyPlayer={storyPlayer} />
    </ClientContext.Provider>,
    document.getElementById('app') as HTMLElement,
  )
})
