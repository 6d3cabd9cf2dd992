// Stands in for the browser's Remote Playback API: once somebody has chosen the device, what the page does to the element is done there,
// and what is done there is seen at the element. The test carries it between the two.
(() => {
  const other = { connected: false, state: { currentTime: 0, paused: true, volume: 1, duration: NaN }, commands: [] };
  window.device = other;
  let owner = null;

  class Remote extends EventTarget {
    state = 'disconnected';
    constructor(element) { super(); this.element = element; }
    async watchAvailability(tell) {
      this.element.addEventListener('loadedmetadata', () => tell(true));
      setTimeout(() => tell(false));
      return 1;
    }
    async prompt() {
      if (!navigator.userActivation.isActive) throw new DOMException('no press', 'InvalidAccessError');
      if (this.element.readyState === 0) throw new DOMException('nothing to play', 'NotSupportedError');
      if (other.connected) return other.leave();
      owner = this;
      other.connected = true;
      this.state = 'connected';
      lead(this.element);
      this.dispatchEvent(new Event('connect'));
    }
  }
  const remotes = new WeakMap();
  Object.defineProperty(HTMLMediaElement.prototype, 'remote', { get() {
    if (!remotes.has(this)) remotes.set(this, new Remote(this));
    return remotes.get(this);
  } });

  const tell = (element, ...types) => types.forEach((type) => element.dispatchEvent(new Event(type)));

  function lead(element) {
    const send = (command) => other.commands.push(command);
    other.state = { ...other.state, currentTime: 0, paused: true };
    send({ load: element.currentSrc });
    element.addEventListener('loadstart', () => { if (other.connected) send({ load: element.currentSrc, at: other.state.currentTime, play: !other.state.paused }); });
    const own = (name, get, set) => Object.defineProperty(element, name, { configurable: true, get, set });
    own('currentTime', () => other.state.currentTime, (at) => { other.state.currentTime = at; send({ at }); });
    own('volume', () => other.state.volume, (volume) => { if (volume !== other.state.volume) { other.state.volume = volume; send({ volume }); } });
    own('paused', () => other.state.paused);
    element.play = async () => { other.state.paused = false; send({ play: true }); tell(element, 'play', 'playing'); };
    element.pause = () => { if (!other.state.paused) { other.state.paused = true; send({ play: false }); tell(element, 'pause'); } };
  }

  /** What the device tells, as the test brings it. Returns what is to be done there. */
  other.exchange = (state) => {
    const { element } = owner ?? {};
    if (element && other.connected && state && !other.commands.length) {
      const before = other.state;
      other.state = state;
      if (before.paused !== state.paused) tell(element, state.paused ? 'pause' : 'play');
      if (before.volume !== state.volume) tell(element, 'volumechange');
      if (before.currentTime !== state.currentTime) tell(element, 'timeupdate');
    }
    return other.commands.splice(0);
  };

  /** The device was switched off. */
  other.leave = () => {
    const { element } = owner;
    const at = other.state.currentTime;
    other.connected = false;
    other.commands.push({ play: false });
    owner.state = 'disconnected';
    for (const name of ['currentTime', 'volume', 'paused', 'play', 'pause']) delete element[name];
    element.currentTime = at;
    owner.dispatchEvent(new Event('disconnect'));
  };
})();
