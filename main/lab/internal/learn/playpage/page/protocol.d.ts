// What the engine sends and takes: see package main/lab/internal/play. Times are virtual nanoseconds.
// Labels, titles and roles are keys of texts.

interface Phrase { key: string; args?: Record<string, string> }

interface Site {
  version: number; own?: boolean; labs: Lab[];
  /** The files of the user's own Raft, by path. */
  code?: Record<string, string>;
  /** The programs' files by the value of LAB_PROGRAM, or else the only one. */
  programs?: Record<string, string>; wasm?: string;
}
interface Lab {
  id: string; title: string; about: string; speed: number; controls: Control[]; setups: Setup[];
}
interface Setup {
  id: string; title: string; about: string; env: Env; challenge: boolean; hints: string[];
  won?: string; solution?: string; without: string[];
}
type Env = Record<string, string>;
interface Control {
  op: string; label: string; on: 'world' | 'node' | 'message'; query?: boolean; fields?: Field[];
}
interface Field {
  name: string; label: string; kind: 'int' | 'text' | 'longtext' | 'choice' | 'node' | 'nodes';
  min?: number; max?: number; default?: Value; options?: { value: string; label: string }[];
}
type Value = string | number | string[];

interface Action { op: string; node?: string; message?: string; arg?: Record<string, Value> }

interface Frame {
  lab: string; setup: string; now: number; seq: number; limit: number;
  reset?: boolean; rewound?: boolean; header?: object; events?: TraceEvent[]; orders?: object[];
  nodes: SceneNode[]; messages: Message[]; cuts: [string, string][]; panels: Panel[];
  actions: (Action & { at: number })[]; done: number; verdict: Verdict; notice?: Phrase;
  /** The event that has met a cue of the command. */
  met?: number;
  /** What the checks don't cover. */
  unchecked?: Phrase[];
  /** What looks wrong now, although no check has failed. */
  warnings?: Phrase[];
  /** For the lab's picture. */
  extra?: any;
}
interface TraceEvent {
  seq: number; at: number; kind: string; node?: string; to?: string; method?: string; n?: number;
  copy?: number; bytes?: number; text?: string; state?: unknown;
  reply?: boolean; cause?: number; says?: unknown;
}
interface SceneNode {
  id: string; group?: string; client?: boolean; state: 'up' | 'down' | 'paused'; role?: string;
  tone?: '' | 'lead' | 'busy' | 'bad'; lines?: Phrase[]; timer?: { from: number; due: number };
  can: string[];
  /** For the lab's picture. */
  facts?: any;
}
interface Message {
  id: string; seq: number; from: string; to: string; method: string; reply?: boolean;
  copy?: number; sent: number; due: number; held?: boolean; says?: unknown; can: string[];
}
interface Verdict {
  state: 'ok' | 'broken' | 'won' | 'full'; check?: string; paper?: string; text?: string;
  code?: string; at?: number; seq?: number;
}
interface Panel {
  title?: Phrase; note?: Phrase; columns?: Phrase[]; rows?: Cell[][]; chart?: Chart;
}
interface Cell extends Partial<Phrase> { text?: string; tone?: '' | 'good' | 'bad' }
interface Chart { x: Phrase; y: Phrase; series: { name: Phrase; points: [number, number][] }[] }
interface Exported { case: string; link: string; digest: string }

/** A lab's picture. The script labs/LAB.js sets pictures.LAB. */
interface Picture {
  /**
   * Fills host, which has the classes "picture" and LAB, and returns the function that shows a
   * frame there. It puts the nodes' seats (stage.seat, stage.ring, stage.row) where it likes. It
   * is called again when the setup, the language or the list of nodes changes.
   */
  mount(host: HTMLElement): (frame: Frame) => void;
  /** Gives a node another name or look than the next colleague's. */
  cast?(node: SceneNode): Partial<Part> | undefined;
  /** Gives a node several tones, as a traitor who leads has. */
  tones?(node: SceneNode): (string | undefined)[];
  /** Says which nodes of a group have a line between them. By default, all do. */
  talks?(a: SceneNode, b: SceneNode): boolean;
  /**
   * Actions that the picture offers, each as a button within an element with data-op. Queries are
   * always left to the picture.
   */
  takes?: string[];
  /** Gives a message a class, and perhaps a path to draw in its bubble. */
  mark?(message: Said): { look: string; sign?: string };
  /**
   * Replaces the viewer's sentence for a message. A reply comes with its request. The chat folds
   * messages whose keys end in "beat".
   */
  reword?(usual: Required<Phrase>, says: any, request?: any): Required<Phrase>;
  /** Says which messages are not the lab's subject, and count as heartbeats. */
  routine?(method: string): boolean;
  /** Holds the stage at an event, although the instant has later ones: see session.moment. */
  moment?(): number | undefined;
}

// The files labs/LAB.json: see playpage.Script.
declare const labScripts: Record<string, Script | undefined>;
interface Script { scenes?: Scene[]; pauses?: Record<string, object[]>; switch?: string[] }
interface Scene { id: string; setup: string; steps: Step[] }
interface Step {
  id: string; select?: string; look?: string[]; do?: Action; edit?: string[];
  until?: object; times?: number; ms?: number; ends?: Verdict['state']; speed?: number;
}

// The viewer's panels: see view.Panels. Events are indexes there.
interface Lens { name: string; sees(): boolean; panel?(i: number): HTMLElement }
interface Viewer extends ChatSource {
  run: ChatRun & { seq: Int32Array };
  lenses: Lens[];
}
declare function viewerOf(data: object, choose: (i: number) => void): Viewer;
