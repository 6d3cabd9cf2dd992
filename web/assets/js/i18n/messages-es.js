// @ts-check
// Spanish for the messages of the nodes, which are in English. A key is the format in the Go source; in a sum of strings, %s stands for each
// value. In a text, {1} is the first value as it is, and {+1} is that value translated, for one that is a message itself. See translate.js.
// TestMessagesOfTheNodesAreTranslated compares the keys with the Go source, and lists what is missing.

import jobs from './messages-jobs-es.js';
import mesh from './messages-mesh-es.js';
import { trackNames } from './notes-es.js';
import options from './messages-options-es.js';
import requests from './messages-requests-es.js';
import rules from './messages-rules-es.js';

export const messages = {
  ...jobs,
  ...mesh,
  ...options,
  ...requests,
  ...rules,
  ...trackNames,

  // Accounts
  'the name %q is taken: choose another': 'el nombre {1} ya existe: elige otro',
  'no such user': 'ese usuario no existe',
  '%s is the last administrator: make another user an administrator first': '{1} es el último administrador: nombra antes a otro',
  'must be a different user': 'debe ser otro usuario',
  'must be 3 to 32 letters, digits, dots, dashes or underscores': 'debe tener de 3 a 32 letras, dígitos, puntos, guiones o guiones bajos',
  'has question marks that may be letters lost in another encoding: send it in UTF-8, or choose one without ???':
    'tiene signos de interrogación que pueden ser letras perdidas en otra codificación: envíala en UTF-8, o elige una sin ???',
  'has a character that was lost in another encoding: send the password in UTF-8':
    'tiene un carácter que se perdió en otra codificación: envía la contraseña en UTF-8',
  'is not valid UTF-8: send UTF-8, with Content-Type: application/json; charset=utf-8':
    'no es UTF-8 válido: envía UTF-8, con Content-Type: application/json; charset=utf-8',
  'is too common and easy to guess: use three or four unrelated words, or a password manager':
    'es demasiado común y fácil de adivinar: usa tres o cuatro palabras sin relación, o un gestor de contraseñas',
  'must have at least %d characters': 'debe tener al menos {1} caracteres',
  'must have at most %d characters': 'debe tener como máximo {1} caracteres',
  'is not your password': 'no es tu contraseña',
  'is missing': 'falta',
  'wrong user name or password': 'usuario o contraseña incorrectos',
  'this account is locked: ask an administrator': 'esta cuenta está bloqueada: habla con un administrador',
  'an administrator has not approved your account yet: try again later': 'un administrador aún no ha aprobado tu cuenta: inténtalo más tarde',
  'your account can only watch and listen: ask an administrator if you want to do more':
    'tu cuenta solo puede ver y escuchar: habla con un administrador si quieres hacer más',
  'you may not do that': 'no puedes hacer eso',
  'only an administrator may do that': 'solo un administrador puede hacer eso',
  'too many people are signing in right now: try again in a moment': 'hay demasiadas personas iniciando sesión: inténtalo en un momento',
  'sign-up is closed: ask an administrator for an account': 'el registro está cerrado: pide una cuenta a un administrador',
  'you need an invitation to sign up: ask an administrator for one': 'necesitas una invitación para registrarte: pídela a un administrador',
  'sign-up is closed, even with an invitation: set signup to invite first':
    'el registro está cerrado, incluso con invitación: elige antes «Solo con invitación»',
  'the mesh already has an administrator': 'la malla ya tiene un administrador',
  'the mesh has an administrator already': 'la malla ya tiene un administrador',
  'this setup link is not valid: use the one that the node printed': 'este enlace de configuración no es válido: usa el que mostró el nodo',
  'this link has already been used or has expired: ask for a new one': 'este enlace ya se usó o ha caducado: pide uno nuevo',
  'this link was used already, or it has expired: ask for a new one': 'este enlace ya se usó o ha caducado: pide uno nuevo',
  'this link is invalid or has expired: ask for a new one': 'este enlace no es válido o ha caducado: pide uno nuevo',
  'there is no such invitation: it was used, or has expired': 'esa invitación no existe: se usó o ha caducado',
  'would show a child everything: leave it out, and set an age limit later': 'mostraría todo a un menor: no la incluyas, y fija después un límite de edad',
  'must be 1 for an administrator: create a link for each': 'debe ser 1 para un administrador: crea un enlace para cada uno',
  'there is no user named %q': 'no hay ningún usuario llamado {1}',
  'there is no other user named %q': 'no hay otro usuario llamado {1}',
  'there is no deleted user named %q, or the account has already been erased': 'no hay ningún usuario eliminado llamado {1}, o la cuenta ya se borró',
  'no such session: it has already ended': 'esa sesión ya ha terminado',
  'was used already: wait for the next one': 'ya se usó: espera al siguiente',
  'does not match the app\'s current code: try again, and check the clocks of the phone and this node':
    'no coincide con el código de la aplicación: repítelo, y revisa la hora del teléfono y de este nodo',
  'is wrong: enter the current code from your authenticator app, or a recovery code':
    'es incorrecto: escribe el código actual de tu aplicación, o un código de recuperación',
  'is wrong or has expired: enter the six digits that the app shows now':
    'es incorrecto o ha caducado: escribe los seis dígitos que muestra ahora la aplicación',
  'this needs a recent sign-in: sign out, sign in, and try again within a few minutes':
    'hace falta un inicio de sesión reciente: sal, vuelve a entrar y repítelo en pocos minutos',
  'is missing: send it, or sign in again and retry within a few minutes': 'falta: escríbela, o vuelve a iniciar sesión y repítelo en pocos minutos',
  'you have a token called %q already: choose another name, or remove that one': 'ya tienes un token llamado {1}: elige otro nombre, o elimina ese',
  'you have reached the limit of %d tokens: remove some': 'has llegado al límite de {1} tokens: elimina algunos',
  'must have 1 to %d bytes: say what the token is for': 'debe tener de 1 a {1} bytes: indica para qué es el token',
  'is empty: name at least one of read, upload, convert, links, webhooks, backup, everything': 'elige al menos un permiso',
  'links and webhooks only pass on what the token may do itself: add read, upload or convert':
    'los enlaces y los webhooks solo transmiten lo que el token puede hacer: añade «Ver y descargar», «Subir» o «Convertir»',
  'this link lets others upload, so the token needs the scope upload too: create one with both':
    'este enlace permite subir archivos, así que el token necesita también el permiso «Subir»: crea uno con ambos',
  'this link lets others download, so the token needs the scope read too: create one with both':
    'este enlace permite descargar, así que el token necesita también el permiso «Ver y descargar»: crea uno con ambos',
  'this token cannot see jobs: create one that also has the scope read or convert':
    'este token no puede ver conversiones: crea uno que tenga también el permiso «Ver y descargar» o «Convertir»',
  'this token has been revoked: create a new one': 'este token se ha revocado: crea uno nuevo',
  'the token that added the webhook has expired': 'el token que añadió el webhook ha caducado',
  'only administrators can make backups: remove the scope backup': 'solo los administradores hacen copias de seguridad: quita ese permiso',
  'that single sign-on account is already connected to a user': 'esa cuenta del proveedor ya está vinculada a un usuario',
  'you are already connected to another account at this provider: disconnect it first': 'ya tienes vinculada otra cuenta de este proveedor: desvincúlala antes',
  'you have no password to sign in with: ask an administrator for a link to set one': 'no tienes contraseña: pide a un administrador un enlace para crearla',
  'signing in with %s only works at %s: open that address': 'entrar con {1} solo funciona en {2}: abre esa dirección',
  'you have reached your limit of %s requests per minute: wait %s': 'has llegado a tu límite de {1} peticiones por minuto: espera {2}',
  'this node requires HTTPS: use %s': 'este nodo exige HTTPS: usa {1}',

  // Files and folders
  'no such file': 'ese archivo no existe',
  'no such folder': 'esa carpeta no existe',
  'there is no file of that name, path or id in your library': 'ese archivo no está en tu biblioteca',
  'there is no such file in the trash': 'ese archivo no está en la papelera',
  'there is no folder %q in the library': 'no hay ninguna carpeta {1} en la biblioteca',
  'there is no such album or artist': 'ese álbum o artista no existe',
  'there is no such series': 'esa serie no existe',
  'a file named %q already exists: choose another name': 'ya existe un archivo llamado {1}: elige otro nombre',
  '%q already exists: choose another name': '{1} ya existe: elige otro nombre',
  '%q is part of another file: move that file instead': '{1} es parte de otro archivo: mueve ese archivo',
  'cannot create the folder %q because a file has that name: rename one of them':
    'no se puede crear la carpeta {1} porque un archivo tiene ese nombre: cambia uno de los dos',
  'would move the folder into itself': 'la carpeta quedaría dentro de sí misma',
  'must be names with a slash between them, such as Films/Heat/Heat.mkv': 'debe tener nombres separados por barras, como Películas/Heat/Heat.mkv',
  'is %d bytes long: at most %d are allowed': 'tiene {1} bytes: el máximo es {2}',
  'has %d folders: at most %d are allowed': 'tiene {1} carpetas: el máximo es {2}',
  'has a name of %d bytes: at most %d are allowed': 'tiene un nombre de {1} bytes: el máximo es {2}',
  'is longer than %d bytes': 'supera los {1} bytes',
  'is too long': 'tiene demasiado texto',
  'must not be empty': 'no puede quedar en blanco',
  'must not contain a slash': 'no puede contener una barra',
  'must not contain control characters': 'no puede contener caracteres de control',
  'must be text without control characters': 'debe ser texto sin caracteres de control',
  'must be from 0 to %d': 'debe estar entre 0 y {1}',
  'must be from 1 to %d': 'debe estar entre 1 y {1}',
  'another program has locked this item: try again later': 'otro programa ha bloqueado este archivo: inténtalo más tarde',
  'only films and series can be matched: edit the file to change its type':
    'solo se pueden identificar películas y series: edita el archivo para cambiar su tipo',
  'TMDB is turned off: ask an administrator to set tmdb_key': 'TMDB está desactivado: pide a un administrador que añada su clave',
  'this file has been lost since %s because parts of it are missing from all disks: upload the original again to repair it':
    'este archivo está perdido desde {1} porque faltan partes en todos los discos: vuelve a subir el original para repararlo',
  'this needs %s, but its owner has only %s of %s left: delete files and empty the trash, or ask an administrator for more':
    'hacen falta {1}, pero a su dueño solo le quedan {2} de {3}: elimina archivos y vacía la papelera, o pide más a un administrador',
  'there is no such file in your library, and a temporary one was deleted or has expired: upload it again':
    'ese archivo no está en tu biblioteca, y el temporal se eliminó o ha caducado: vuelve a subirlo',
  'your %s are used up: delete files and empty the trash, or ask an administrator for more':
    'has agotado tus {1}: elimina archivos y vacía la papelera, o pide más a un administrador',
  'this file is %s, but the mesh only has space for a file of %s: delete files and empty the trash, or add a node. Deleted files are freed within minutes':
    'este archivo ocupa {1}, pero en la malla solo cabe uno de {2}: elimina archivos y vacía la papelera, o añade un nodo. Lo eliminado se libera en unos minutos',
  'you have reached your limit of unfinished uploads (%d): finish or cancel one':
    'has alcanzado tu límite de subidas sin terminar ({1}): termina o cancela una',
  'there is no such upload: it was finished, was canceled, or expired after a day of inactivity':
    'esa subida ya no existe: terminó, se canceló o caducó tras un día sin actividad',
  'this node has no FFmpeg and cannot check uploads: use another node, or install FFmpeg here':
    'este nodo no tiene FFmpeg y no puede comprobar las subidas: usa otro nodo, o instala FFmpeg en este',

  // Playlists and sharing
  'no such playlist': 'esa lista no existe',
  'there is no such playlist': 'esa lista no existe',
  'there are %d playlists already: delete one': 'ya hay {1} listas: elimina una',
  'one of the files no longer exists: reload the library': 'uno de los archivos ya no existe: actualiza la biblioteca',
  'would exceed %d items in one playlist: create another playlist': 'la lista superaría los {1} elementos: crea otra',
  'would exceed the limit of %d items per playlist: create another playlist': 'la lista superaría los {1} elementos: crea otra',
  '%q has no account here': '{1} no tiene cuenta aquí',
  'is you: choose another user': 'eres tú: elige a otra persona',
  'you already share %d items: stop sharing one, or share the whole library':
    'ya compartes {1} elementos: deja de compartir uno, o comparte toda la biblioteca',
  'the file is not open to you any more: ask its owner': 'el archivo ya no está compartido contigo: habla con su dueño',
  'no library of %q is shared with you': '{1} no comparte su biblioteca contigo',
  'these files are still being sorted: try again in a moment': 'estos archivos aún se están ordenando: inténtalo en un momento',
  'must be from 1 to %d, or 0 for unlimited': 'debe estar entre 1 y {1}, o ser 0 para no limitarlo',
  'must be in the future, or omitted for no expiry': 'debe estar en el futuro, o quedar en blanco para que no caduque',
  'must be earlier than the end': 'debe ser anterior al final',
  'must name 1 to %d files': 'debe incluir de 1 a {1} archivos',
  'you have reached your limit of public links (%d): delete one first': 'has alcanzado tu límite de enlaces públicos ({1}): elimina antes uno',
  'this link does not exist, or it has expired': 'este enlace no existe o ha caducado',
  'this link accepts only %d more bytes: ask the person who gave it to you': 'este enlace solo admite {1} bytes más: habla con quien te lo dio',
  'there is not enough storage for this file at the moment: ask the person who sent you the link':
    'ahora no hay espacio para este archivo: habla con quien te envió el enlace',

  // External folders
  '%q is a network address: mount it on the node\'s machine, and choose the mounted folder':
    '{1} es una dirección de red: móntala en el equipo del nodo y elige la carpeta montada',
  '%q is not a full path: start at the top, as in /mnt/nas/films': '{1} no es una ruta completa: empieza por la raíz, como en /mnt/nas/peliculas',
  'must be the absolute path of a folder on the node\'s machine': 'debe ser la ruta completa de una carpeta en el equipo del nodo',
  '%s belongs to the system or to malla itself: choose a folder with media': '{1} pertenece al sistema o a malla: elige una carpeta con música o vídeos',
  'malla may not read %s: give the user that runs malla access to it': 'malla no puede leer {1}: da acceso al usuario que ejecuta malla',
  'there is no folder %s on this machine: check the spelling, and that its disk is mounted':
    'no hay ninguna carpeta {1} en este equipo: revisa el nombre y que su disco esté montado',
  'that node does not answer, or is not upgraded yet: start or upgrade it': 'ese nodo no responde o aún no está actualizado: inícialo o actualízalo',
  '%s serves no folders: choose another node': '{1} no sirve carpetas: elige otro nodo',
  'this node already serves %q': 'este nodo ya sirve {1}',
  'must be from 0 to %d, the number of nodes': 'debe estar entre 0 y {1}, el número de nodos',
  'this file is in a served folder on %s, which has been offline since %s: start that node':
    'este archivo está en una carpeta de {1}, que está desconectado desde {2}: inicia ese nodo',
  'this file is in a folder on %s that has been disconnected since %s: connect its disk':
    'este archivo está en una carpeta de {1} desconectada desde {2}: conecta su disco',
  'this file has been missing from its folder since %s: put it back to play it again':
    'este archivo falta en su carpeta desde {1}: devuélvelo para reproducirlo',
  'this file is still being read from its folder: try again in a few minutes': 'este archivo aún se está leyendo de su carpeta: inténtalo en unos minutos',
  'this file has not been read completely yet: try again later': 'este archivo aún no se ha leído por completo: inténtalo más tarde',
  'this folder has been disconnected since %s, and its files play from their copies: connect its disk first':
    'esta carpeta está desconectada desde {1}, y se reproducen sus copias: conecta antes su disco',
  'the disk of this folder is disconnected': 'el disco de esta carpeta está desconectado',
  'the disk mounted at %s is disconnected': 'el disco montado en {1} está desconectado',
  'the folder is empty: is its disk connected?': 'la carpeta está vacía: ¿está conectado su disco?',
  'the folder cannot be read: %s': 'no se puede leer la carpeta: {+1}',
  '%d files are not in the library, such as %s: %s': '{1} archivos no están en la biblioteca, como {2}: {+3}',
  '%s is not in the library: %s': '{1} no está en la biblioteca: {+2}',

  // Settings and nodes
  'must be 0 or more, or null for no limit': 'debe ser 0 o más, o quedar en blanco para no limitarlo',
  '0 would block all requests: use a positive number, or null for no limit': '0 bloquearía todas las peticiones: usa un número positivo, o déjalo en blanco',
  '%d: want 1 to %d': '{1}: debe estar entre 1 y {2}',
  '%d: want 1, 3, 5 or 7; an even number survives no more failures than the odd number below it':
    '{1}: debe ser 1, 3, 5 o 7; un número par no resiste más fallos que el impar anterior',
  '%q: must be http://HOST or https://HOST, as people type it and without the path of a page, or empty':
    '{1}: debe ser http://SERVIDOR o https://SERVIDOR, sin la ruta de una página, o quedar en blanco',
  'want a time up to ten years (3650d), or 0 to delete at once': 'debe ser como máximo diez años, o 0 para eliminar al instante',
  'want a time such as 30d, at most ten years (3650d)': 'debe ser más de 0 y como máximo diez años',
  'want a time such as 100h, at most ten years (3650d)': 'debe ser más de 0 y como máximo diez años',
  'want a time from 10s to a year (365d), or 0 for never': 'debe estar entre 10 segundos y un año, o ser 0 para nunca',
  'want a time such as 12h, at most a year (365d)': 'debe ser como máximo un año',
  'want at least %s per second, or none': 'debe ser al menos {1} por segundo, o quedar en blanco',
  '%q: want two different times such as 22:00-06:00, or leave it empty to copy at any time':
    '{1}: escribe dos horas distintas, como 22:00-06:00, o déjalo en blanco para copiar siempre',
  '%q: want a period such as 22:00-07:00, or several with commas; leave it empty for any time':
    '{1}: escribe un periodo como 22:00-07:00, o varios con comas; en blanco, a cualquier hora',
  '%q: must be a period such as 22:00-07:00, or up to %d of them with commas': '{1}: debe ser un periodo como 22:00-07:00, o hasta {2} con comas',
  '%q: want the provider\'s issuer URL, https://…; http:// is allowed only for a provider on this machine':
    '{1}: escribe la URL del emisor, https://…; http:// solo vale para un proveedor en este equipo',
  'is missing: the provider gives it to you when you register malla': 'falta: el proveedor te lo da al registrar malla',
  'belongs to the previous provider: send the new provider\'s secret, or an empty one': 'es del proveedor anterior: escribe el del nuevo, o déjalo en blanco',
  'want CLAIM=VALUE, as in groups=admins, or nothing': 'escribe CLAVE=VALOR, como groups=admins, o nada',
  'must be the API key or the read access token from your TMDB account, without spaces, or empty':
    'debe ser la clave de API o el token de lectura de tu cuenta de TMDB, sin espacios, o quedar en blanco',
  '%q: want a language and a country such as es-MX, or leave it empty for English':
    '{1}: escribe un idioma y un país, como es-MX, o déjalo en blanco para inglés',
  '%q: want your email address or website, or leave it empty': '{1}: escribe tu correo o tu sitio web, o déjalo en blanco',
  'there is no family library yet: choose one under Users, or with malla users house NAME': 'aún no hay biblioteca familiar: elige una en Usuarios',
  'temporary files can be kept once all nodes are upgraded: download the file, and upload it to your library':
    'los archivos temporales se podrán guardar cuando todos los nodos estén actualizados: descarga el archivo y súbelo a tu biblioteca',
  'no such temporary file: it was deleted, or has expired': 'ese archivo temporal no existe: se eliminó o ha caducado',
  'the temporary input is gone: upload it again, or run malla transcode again':
    'el original temporal ya no existe: súbelo de nuevo, o vuelve a ejecutar malla transcode',
  'no such batch': 'ese lote no existe',
  'this batch has no results: they are not ready, were deleted, or have expired':
    'este lote no tiene resultados: no están listos, se eliminaron o han caducado',
  'that works once all nodes are upgraded: %s': 'eso funcionará cuando todos los nodos estén actualizados: {+1}',
  'there are %d join codes already: use one code for several nodes, or revoke some': 'ya hay {1} códigos: usa uno para varios nodos, o revoca algunos',
  '%s is the last node that is not being drained: its chunks would have nowhere to go':
    '{1} es el último nodo que no se está vaciando: sus datos no tendrían adónde ir',
  '%s stores files: drain it first': '{1} guarda archivos: vacíalo antes',
  'there is no node %q': 'no hay ningún nodo {1}',

  // Conversions, presets, rules and webhooks
  'there is no job with that id': 'esa conversión no existe',
  'the job has ended already': 'la conversión ya ha terminado',
  'the file is not in the library any more: restore it from the trash, or upload it again and convert that':
    'el archivo ya no está en la biblioteca: restáuralo de la papelera, o vuelve a subirlo',
  'you have reached your limit of queued or running conversions (%d): wait for one to finish, or cancel one':
    'has alcanzado tu límite de conversiones en cola o en curso ({1}): espera a que termine una, o cancélala',
  'no node of this mesh has a hardware encoder for this codec: omit this option':
    'ningún nodo tiene un codificador por hardware para este códec: quita esta opción',
  'no node of this mesh has a hardware encoder for this codec: omit this option, or run malla doctor. %s':
    'ningún nodo tiene un codificador por hardware para este códec: quita esta opción o ejecuta malla doctor. {+1}',
  'no graphics card of this mesh encodes this codec with 10 bits: choose auto, or the video_bit_depth 8':
    'ninguna tarjeta gráfica codifica este códec con 10 bits: elige auto, u 8 bits',
  'the graphics cards are still being tested: try again in a minute': 'las tarjetas gráficas aún están en pruebas: inténtalo de nuevo en un minuto',
  'needs a software encoder; omit it or options.encoder': 'necesita un codificador por software: quita una de las dos opciones',
  'cannot be 10 with a profile or a hardware encoder for H.264; omit one of them':
    'no puede ser 10 con un perfil o un codificador por hardware para H.264: quita uno de ellos',
  'cannot be combined with the video_codec copy; omit one of them': 'no se puede usar al conservar el vídeo original: quita una de las dos opciones',
  'only one track can be the default': 'solo una pista puede ser la predeterminada',
  '%s is not a parameter of %s that malla knows; omit it, or choose from %s': 'malla no conoce {1} como parámetro de {2}: quítalo, o elige entre {3}',
  '%s cannot hold track %s (%s); choose mkv, or omit it and use burn_subtitles': '{1} no admite la pista {2} ({3}): elige MKV, o incrusta los subtítulos',
  'must be later than from': 'debe ser posterior al inicio',
  'the file is %.1f s long; choose an earlier time': 'el archivo dura {1} s: elige un momento anterior',
  '%s or leave it out': '{+1}, o déjalo vacío',
  'the file has no subtitle track; omit this option': 'el archivo no tiene subtítulos: quita esta opción',
  'the file has no such subtitle track; choose one of %s': 'el archivo no tiene esos subtítulos: elige entre {1}',
  'leaves too little of %d×%d pixels; choose smaller numbers': 'deja muy poco de {1}×{2} píxeles: elige números menores',
  'needs a file with a known duration; choose a bitrate instead': 'necesita un archivo de duración conocida: elige una tasa de bits',
  '%s is too small for %.1f s; choose %s or more, %s': '{1} es muy poco para {2} s: elige {3} o más, o un fragmento más corto',
  '%s is not in %s': '{1} no está en {2}',
  'samples would need a copy of the whole file: open the page of the node that serves its folder':
    'las muestras necesitarían una copia del archivo entero: abre la página del nodo que sirve su carpeta',
  'samples would need a copy of the whole file: you can convert it without them':
    'las muestras necesitarían una copia del archivo entero: puedes convertirlo sin ellas',
  'this node has no FFmpeg to encode samples: open the page of another node': 'este nodo no tiene FFmpeg para codificar muestras: abre la página de otro nodo',
  'only a completed conversion can be compared: wait for it, or retry it':
    'solo se puede comparar una conversión terminada: espera a que acabe o reinténtala',
  'the input was deleted, has changed or is no longer shared with you: restore it, or upload and convert it again':
    'el original se eliminó, cambió o ya no se comparte contigo: restáuralo, o súbelo y conviértelo de nuevo',
  'the result was deleted, has changed or has expired: restore it, or convert the file again':
    'el resultado se eliminó, cambió o caducó: restáuralo o convierte el archivo de nuevo',
  'this conversion has no result to compare: convert the file again': 'esta conversión no tiene un resultado que comparar: convierte el archivo de nuevo',
  'a comparison would need a copy of the whole file: open the page of a node that has it, or play both files':
    'la comparación necesitaría una copia del archivo entero: abre la página de un nodo que lo tenga o reproduce ambos archivos',
  'only videos can be compared: play the result instead': 'solo se pueden comparar vídeos: reproduce el resultado',
  'the original is no longer on its disk: only the result can be played': 'el original ya no está en su disco: solo se puede reproducir el resultado',
  'this node needs too long for a clip: compare single frames instead': 'este nodo tarda demasiado en crear un clip: compara fotogramas sueltos',
  'This part of the video cannot be decoded.': 'No se puede decodificar esta parte del vídeo.',
  'choose one of %s': 'elige entre {1}',
  'must have 1 to 40 letters from a to z, digits, - or _, such as my-tablet': 'debe tener de 1 a 40 letras de la a a la z, dígitos, - o _, como mi-tableta',
  'is that of a built-in preset: choose another, such as my-%s': 'es el de un preajuste incluido: elige otro, como mi-{1}',
  'is that of another preset: choose another': 'es el de otro preajuste: elige otro',
  'must have 1 to %d characters, without slashes or a dot at the start, such as Kids tablet':
    'debe tener de 1 a {1} caracteres, sin barras ni un punto al principio, como Tableta infantil',
  'there are %d presets already: delete one': 'ya hay {1} preajustes: elimina uno',
  'you have %d rules already: delete one': 'ya tienes {1} reglas: elimina una',
  'has the format hls, but a ladder cannot be a version of a film: choose another':
    'tiene el formato HLS, pero un vídeo para un sitio web no puede ser una versión de una película: elige otro',
  'is hls, but a ladder cannot be a version of a film: choose another':
    'es HLS, pero un vídeo para un sitio web no puede ser una versión de una película: elige otro',
  'is hls, for which there are no estimates: convert without one': 'es HLS, que no tiene estimaciones: convierte sin estimar',
  'a ladder cannot be compared with its original: share it by a link, and play that':
    'un vídeo para un sitio web no se puede comparar con su original: compártelo con un enlace y reprodúcelo',
  'is a video for a web site, which can only be downloaded or shared by a link: use the film that it was made from':
    'es un vídeo para un sitio web, que solo se puede descargar o compartir con un enlace: usa la película original',
  'is for audio, so it takes no videos: choose another': 'es para audio, así que no admite vídeos: elige otro',
  'is not in your library: specify a path as in GET /folders, or / for the whole library':
    'no está en tu biblioteca: escribe una ruta como en Carpetas, o / para toda la biblioteca',
  'is empty: specify a path, or / for the whole library': 'escribe una ruta, o / para toda la biblioteca',
  'has the option from or to, but a rule converts whole files: choose another': 'recorta el archivo, pero una regla convierte archivos enteros: elige otro',
  'must have the format flac to replace audio files, because malla cannot measure their quality':
    'debe ser FLAC para reemplazar audio, porque malla no puede medir su calidad',
  'you have %d webhooks already: delete one': 'ya tienes {1} webhooks: elimina uno',

  // File problems and conversion warnings
  'The file is empty.': 'El archivo está vacío.',
  'The file is not audio or video in a format that malla supports.': 'El archivo no es audio ni vídeo en un formato que malla admita.',
  'The file is %s: unpack it first, and upload the songs and videos in it.':
    'El archivo está comprimido: extráelo y sube las canciones y los vídeos que contiene.',
  'The file looks like %s but cannot be read: it is damaged or incomplete.': 'El archivo no se puede leer: está dañado o incompleto.',
  'The file is copy-protected (DRM): only the apps of the shop that sold it can play it.':
    'El archivo está protegido (DRM): solo lo reproducen las aplicaciones de la tienda que lo vendió.',
  'The file has neither audio nor video.': 'El archivo no tiene audio ni vídeo.',
  'The file uses the codec %s, which malla does not decode.': 'El archivo usa el códec {1}, que malla no decodifica.',
  'The file uses a codec that malla does not decode.': 'El archivo usa un códec que malla no decodifica.',
  'The file is incomplete: the index at its end is missing.': 'El archivo está incompleto: falta el índice del final.',
  'The duration of the file cannot be determined.': 'No se puede determinar la duración del archivo.',
  'The file claims to be %s long; at most %s are accepted (malla settings max-duration=TIME).':
    'El archivo dice durar {1}; el máximo es {2} (Duración máxima, en los ajustes del servidor).',
  'The file has no audio, so it cannot be converted to %s. Choose a video format: %s.':
    'El archivo no tiene audio y no se puede convertir a {1}. Elige un formato de vídeo: {2}.',
  'The file has no video, so it cannot be converted to %s. Choose an audio format: %s.':
    'El archivo no tiene vídeo y no se puede convertir a {1}. Elige un formato de audio: {2}.',
  'The video was copied without encoding.': 'El vídeo se copió sin codificar.',
  'The audio was copied without encoding.': 'El audio se copió sin codificar.',
  'The video was deinterlaced.': 'El vídeo se desentrelazó.',
  'The cover art was left out.': 'Se omitió la carátula.',
  'The hardware encoder failed, so the video was encoded in software.': 'El codificador por hardware falló, así que el vídeo se codificó por software.',
  'The file is damaged: it cannot be decoded beyond %.1f s.': 'El archivo está dañado: no se puede decodificar a partir de {1} s.',
  'The output does not fit in %s MB: the smallest result was %s MB. Choose a larger size, a lower resolution or a shorter part.':
    'El resultado no cabe en {1} MB: el menor ocupó {2} MB. Elige más tamaño, menos resolución o un fragmento más corto.',
  'The conversion took longer than allowed.': 'La conversión tardó más de lo permitido.',
  'The conversion made no progress for too long.': 'La conversión estuvo demasiado tiempo sin avanzar.',
  'The conversion needs more memory than allowed.': 'La conversión necesita más memoria de la permitida.',
  'The system stopped the conversion, probably because it ran out of memory.': 'El sistema detuvo la conversión, probablemente por falta de memoria.',
  'This node does not have enough free space for the output.': 'Este nodo no tiene espacio para el resultado.',
  'the conversion failed on this node': 'la conversión falló en este nodo',
  'the file is lost, because parts of it are missing from all disks: upload it again':
    'el archivo se ha perdido porque faltan partes en todos los discos: vuelve a subirlo',
  'the file was changed or moved after the conversion was requested: convert it again':
    'el archivo se cambió o se movió después de pedir la conversión: vuelve a convertirlo',
  'the file was changed, moved or removed during the conversion': 'el archivo se cambió, se movió o se eliminó durante la conversión',
  'the disk with the file is not connected to %s: connect it': 'el disco del archivo no está conectado a {1}: conéctalo',
  'the folder of the file cannot be read on %s: check its disk and its permissions':
    'no se puede leer la carpeta del archivo en {1}: revisa su disco y sus permisos',
  'the file is missing from its folder on %s: put it back': 'el archivo falta en su carpeta de {1}: devuélvelo a su sitio',
  'the file was not found in its folder on %s: put it back, or connect its disk':
    'no se encontró el archivo en su carpeta de {1}: devuélvelo a su sitio o conecta su disco',
  'malla has no permission to read the file on %s: give the user that runs malla access to it':
    'malla no puede leer el archivo en {1}: da acceso al usuario que ejecuta malla',
  'the file cannot be read from its folder on %s: check that the node runs, and that the file is there and unchanged':
    'no se puede leer el archivo de su carpeta en {1}: comprueba que el nodo funciona y que el archivo sigue ahí sin cambios',
  'the nodes that store the file cannot be reached: start them': 'los nodos que guardan el archivo no responden: inícialos',
  'the file was not found on any node': 'no se encontró el archivo en ningún nodo',
  'the result could not be stored, because too few nodes can be reached': 'no se pudo guardar el resultado porque responden muy pocos nodos',
  'finished segments could not be fetched from the nodes that store them': 'no se pudieron obtener los segmentos terminados de los nodos que los guardan',
  'malla may not write to its data directory on this node: check the permissions':
    'malla no puede escribir en su directorio de datos en este nodo: revisa los permisos',
  'there is no free space left on the node\'s disk': 'no queda espacio en el disco del nodo',
  'the node\'s disk is failing': 'el disco del nodo está fallando',
  'the node has no FFmpeg': 'el nodo no tiene FFmpeg',
  'the node is too old for this work: upgrade it': 'el nodo es demasiado antiguo para este trabajo: actualízalo',
  'several nodes died while they worked on this file, so it is not tried on the others':
    'varios nodos se cayeron mientras trabajaban en este archivo, así que no se intenta en los demás',
  'the converter crashed on this file more than once, so it is not tried on the other nodes: %s':
    'el conversor falló más de una vez con este archivo, así que no se intenta en otros nodos: {+1}',
  'the node that ran it is gone': 'su nodo ya no responde',
  'its node could not be reached': 'no se pudo contactar con su nodo',
  'its node was paused': 'su nodo se puso en pausa',
  'its node was stopped': 'su nodo se detuvo',
  'its node was switched off or disconnected': 'su nodo se apagó o se desconectó',
  'another node was faster': 'otro nodo fue más rápido',
  'its node has no font for some characters of the subtitles': 'su nodo no tiene ninguna fuente para algunos caracteres de los subtítulos',
  'the memory of its node ran short, so it was moved to another one': 'su nodo se quedaba sin memoria, así que pasó a otro',
  'it gave way to a conversion that somebody asked for': 'cedió el paso a una conversión que pidió alguien',
  'it could not be done before the upload was complete': 'no se pudo hacer antes de terminar la subida',
  'The upload of the file has stopped. Run the same command again to continue it, or cancel this conversion.':
    'La subida del archivo se ha detenido. Repite el mismo comando para continuarla, o cancela esta conversión.',
  'FFmpeg crashed while processing the file.': 'FFmpeg falló al procesar el archivo.',
  'FFmpeg made pictures that do not match the original. Reinstall it on this node, and test the memory.':
    'FFmpeg generó imágenes que no coinciden con el original. Reinstálalo en este nodo y comprueba la memoria.',
  'FFmpeg could not convert the file.': 'FFmpeg no pudo convertir el archivo.',
  'The video is quick to convert (about %.0f s of processor time).': 'El vídeo se convierte rápido (unos {1} s de procesador).',
  'The video is short, and the machines share the other files instead.':
    'El vídeo es corto, así que las máquinas se reparten los demás archivos.',
  'The video is quick to convert on the only available node.': 'El vídeo se convierte rápido en el único nodo disponible.',
  'The encoder is so fast that splitting the video would take longer.': 'El codificador es tan rápido que dividir el vídeo tardaría más.',
  'The video is copied without encoding.': 'El vídeo se copia sin codificar.',
  'Audio is encoded in one piece: segments cannot be merged without gaps.': 'El audio se codifica de una pieza: los segmentos no se pueden unir sin huecos.',
  'removed node': 'nodo eliminado',
};

/** The names of the API's fields. Those of settings and options are in the dictionary. */
export const fields = {
  username: 'Usuario',
  user: 'Usuario',
  password: 'Contraseña',
  new_password: 'Contraseña nueva',
  code: 'Código',
  name: 'Nombre',
  path: 'Ruta',
  dir: 'Ruta',
  folder: 'Carpeta',
  title: 'Título',
  note: 'Nota',
  people: 'Personas',
  library: 'Biblioteca',
  to: 'Destino',
  media: 'Archivos',
  add: 'Archivos',
  expires_at: 'Final',
  starts_at: 'Inicio',
  downloads: 'Descargas',
  scopes: 'Permisos',
  days: 'Días',
  hours: 'Horas',
  preset: 'Preajuste',
  output_format: 'Formato',
  input_file: 'Archivo',
  file: 'Archivo',
  url: 'URL',
  priority: 'Prioridad',
  output_name: 'Nombre del resultado',
  options: 'Opciones',
  purpose: 'Preajuste',
  playlist: 'Lista',
  subtitles: 'Subtítulos',
  codecs: 'Códecs',
  min_ssim: 'SSIM mínimo',
  min_height: 'Altura mínima',
  max_height: 'Altura máxima',
  next_episodes: 'Próximos episodios',
  replace: 'Reemplazar',
  allow_replace: 'Permitir reemplazar',
  copies: 'Copias',
  node: 'Nodo',
  events: 'Eventos',
};
