// The requests that wait for the kernel.

import type { TerminalMessage } from "../../generated/messages";

export type Request = TerminalMessage["request"];

export const FIRST_RETRY_MS = 4000;
const MAX_RETRY_MS = 60_000;
const PROMPT_REQUESTS: Request["type"][] = ["submit", "eof", "complete"];

/** Sends one request at a time, and repeats it until it is answered. The kernel runs each ID only once. */
export class RequestQueue {
  private waiting: Request[] = [];
  private sent: TerminalMessage | null = null;
  private timer?: ReturnType<typeof setTimeout>;

  constructor(private readonly send: (message: TerminalMessage) => void) {}

  get isAwaitingReply(): boolean {
    return this.sent !== null;
  }

  /** The unanswered requests, in order. */
  get pending(): Request[] {
    return this.sent ? [this.sent.request, ...this.waiting] : this.waiting;
  }

  add(request: Request, { first = false } = {}): void {
    this.waiting[first ? "unshift" : "push"](request);
  }

  /** Remove the matching requests that have not been sent. */
  remove(matches: (request: Request) => boolean): void {
    this.waiting = this.waiting.filter((request) => !matches(request));
  }

  /** Return the request that a reply answers, or null if the reply is stale or meant for another page. */
  acknowledge(id: string | undefined): Request | null {
    if (!this.sent || this.sent.id !== id) return null;
    const { request } = this.sent;
    this.sent = null;
    this.stopRetrying();
    return request;
  }

  sendNext(hasPrompt: boolean): void {
    const request = this.waiting.at(0);
    if (this.sent || !request || (!hasPrompt && PROMPT_REQUESTS.includes(request.type))) return;
    this.waiting.shift();
    this.sent = { id: Math.random().toString(36).slice(2), request };
    this.transmit();
  }

  /** Send the unanswered request now, and again with exponential backoff. */
  transmit(retryMs = FIRST_RETRY_MS): void {
    this.stopRetrying();
    if (!this.sent) return;
    this.timer = setTimeout(() => this.transmit(Math.min(2 * retryMs, MAX_RETRY_MS)), retryMs);
    this.send(this.sent);
  }

  stopRetrying(): void {
    clearTimeout(this.timer);
  }
}
