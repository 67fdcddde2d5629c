/** The simulations of the built-in modes. They are loaded on demand, since neither a node process nor a lab needs them. */
export const simulations = {
  raft: () => import('./raft/sim/simulation.ts'),
  dynamo: () => import('./dynamo/sim/simulation.ts'),
  primary: () => import('./primary/sim/simulation.ts'),
  sharded: () => import('./sharded/sim/simulation.ts'),
  jobs: () => import('./jobs/sim/simulation.ts'),
}
