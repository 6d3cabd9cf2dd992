//go:build !linux

package main

// dropFromCache is not needed: the parts that count bytes run only on Linux.
func dropFromCache(string) {}
