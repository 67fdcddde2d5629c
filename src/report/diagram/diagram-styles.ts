/**
 * The CSS of a space-time diagram. Its container sets the colours, which have the names of the report's, and `--mid`, which is half the
 * height of a row.
 */
export const DIAGRAM_STYLES = `.diagram{--lanes:var(--width);position:relative;overflow:auto;isolation:isolate}
.diagram :is(.names,.rows,.row){display:grid;grid-template-columns:var(--when) var(--lanes) minmax(0,1fr)}
.diagram .names{position:sticky;top:0;z-index:4;height:calc(2*var(--mid));background:var(--panel);border-bottom:1px solid var(--line)}
.diagram .names b{position:absolute;top:50%;max-width:var(--spacing);overflow:hidden;text-overflow:ellipsis;transform:translate(-50%,-50%);white-space:nowrap}
.diagram :is(.rows,.spot){position:relative}.diagram .marks{display:contents}.diagram .row{grid-column:1/-1;min-height:calc(2*var(--mid))}
.diagram .spot i{position:absolute;z-index:3;top:var(--mid);transform:translate(-50%,-54%);font-style:normal;color:var(--ok-line)}
.diagram .spot i.across{left:0;right:0;z-index:1;transform:none;border-top:2px dashed var(--fault)}.diagram .event-step .spot i.across{border-top:1px dotted var(--faint)}.diagram .recover-step .spot i.across{border-color:var(--undone)}
.diagram .spot em{position:absolute;z-index:2;top:var(--mid);display:flex;gap:.3em;transform:translateY(-50%);font-style:normal;white-space:nowrap}
.diagram :is(.crash-step,.fault-step,.sleep-step) .spot i{color:var(--fault);font-size:1.3em}.diagram .restart-step .spot i{color:var(--undone);font-size:1.1em}
.diagram :is(.lane,.arrow,.down,.waits){position:absolute;grid-column:2/3;top:var(--mid);height:100%;pointer-events:none}
.diagram .lane{top:0;width:2px;margin-left:-1px;background:var(--line)}.diagram .waits{width:5px;margin-left:-2.5px;background:var(--ok)}
.diagram .down{width:10px;margin-left:-5px;background:repeating-linear-gradient(45deg,transparent 0 2px,var(--ground) 2px 5px) var(--dead)}.diagram .down.unended{height:calc(100% - var(--mid))}
.diagram .arrow{left:0;width:100%;overflow:visible;z-index:1}.diagram .arrow line{stroke:var(--faint);stroke-width:1.2;marker-end:url(#head)}.diagram .arrow.level line{marker-start:url(#tail)}
.diagram .arrow.marked line{stroke:var(--lit);stroke-width:1.8;marker-end:url(#marked-head)}.diagram .arrow.lost line{stroke:var(--open);stroke-dasharray:3 3;marker-end:url(#lost-head)}`
