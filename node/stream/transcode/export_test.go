package transcode

const SurroundRate, SurroundChannels = surroundRate, surroundChannels

var SilentPacket = silentPacket
