package auth

import (
	"errors"
	"strings"
	"testing"

	"malla/cluster/state"
)

// The lists of the most used passwords that are published each year have these, among those of 8 characters and more.
const everybodys = `12345678 123456789 1234567890 password qwerty123 qwertyuiop 11111111 123123123 1q2w3e4r 1q2w3e4r5t 1qaz2wsx iloveyou password1 password123 Password Password1 Password123
P@ssw0rd Passw0rd! p@ssword 987654321 87654321 00000000 88888888 12341234 11223344 123321123 princess sunshine football baseball superman trustno1 jennifer michelle starwars computer whatever
internet samantha charlie1 liverpool chelsea123 asdfghjkl zaq12wsx 1qaz@WSX admin123 Admin@123 administrator welcome1 Welcome123 letmein1 changeme secret123 test1234 qwer1234 aa123456 a1b2c3d4
zxcvbnm1 monkey123 dragon123 master123 google123 facebook minecraft pokemon123 abcd1234 abcdefgh abc12345 qwerty12 qwerty1234 Qwerty123! iloveyou1 ilovey0u passwordpassword abcabcabc aaaaaaaa
summer2024 Summer2024! winter2025 Spring2023 batman123 spiderman jordan23! michael1 jessica1 ashley123 nicole12 daniel123 andrew123 killer123 hunter2020 shadow12 mustang1 corvette mercedes
contraseña Contraseña1 contrasena teamo123 tequiero barcelona realmadrid mariposa estrella bienvenido user1234 guest123 root1234 jellyfin raspberry mediaserver`

func TestCommonPasswordsAreRefused(t *testing.T) {
	for password := range strings.FieldsSeq(everybodys) {
		if err := CheckNewPassword("password", password, "ana"); !errors.Is(err, state.ErrInvalid) || !strings.Contains(err.Error(), "too common") {
			t.Errorf("%s: %v", password, err)
		}
	}
	for _, row := range []struct {
		password, user string
		good           bool
	}{
		{"malla123", "ana", false}, {"mallamalla", "ana", false}, {"Malla-2026!", "ana", false}, {"ana12345678", "ana", false}, {"ana.malla", "ana", false},
		{"Álvaro.García", "alvaro.garcia", false}, {"alvarogarcia1", "alvarogarcia", false}, {"ana-password", "ana", false}, {"mallapassword1", "", false},
		{"alvarogarcia1", "ana", true}, {"correct horse", "ana", true}, {"battery staple", "ana", true}, {"wonderland 1865", "alice", true}, {"to be looked at", "root", true},
		{"la malla de mi abuela", "ana", true}, {"9f86d081884c7d65", "ana", true}, {"xkqzvbtw", "ana", true}, {"tres tristes tigres", "ana", true}, {"пароль из трёх слов", "ana", true},
		{"short", "ana", false}, {"四つの言葉を並べた", "", true},
		{"????? ??????? ??????", "ana", false}, {"who goes there?? me", "ana", true},
	} {
		if err := CheckNewPassword("password", row.password, row.user); (err == nil) != row.good {
			t.Errorf("%s of %s: %v", row.password, row.user, err)
		}
	}
}

func BenchmarkCheckNewPassword(b *testing.B) {
	long := strings.Repeat("pässword ", 28)
	for b.Loop() {
		CheckNewPassword("password", long, "ana")
	}
}
